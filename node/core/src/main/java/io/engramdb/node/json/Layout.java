package io.engramdb.node.json;

/**
 * The sizes at which values change their form. Only tests use other values than {@link #DEFAULT}.
 *
 * @param smallBytes a value of at most this much text stays text
 * @param runBytes the usual length of a {@link Rope.Run}, which splits at twice as much
 * @param fanout the most children of a {@link Rope.Branch}
 */
record Layout(int smallBytes, int runBytes, int fanout) {
  static final Layout DEFAULT = new Layout(2048, 512, 16);
}
