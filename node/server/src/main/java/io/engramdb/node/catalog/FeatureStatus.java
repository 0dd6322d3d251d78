package io.engramdb.node.catalog;

import java.util.List;

/**
 * What a member, a shard or the whole cluster reports about feature versions. The numbers may be
 * those of a later build.
 *
 * @param version in force
 * @param supported the newest that all of the sender's members support
 * @param round from the home primary, the round to confirm; from others, the one that they have
 *     confirmed; 0 for none
 * @param heldBy the members that keep the version from rising
 */
record FeatureStatus(long version, long supported, long round, List<String> heldBy) {

  /** From a build that does not negotiate. */
  static final FeatureStatus NONE = new FeatureStatus(0, 0, 0, List.of());

  /** Returns whether the other shards must act on the difference. */
  boolean isNews(FeatureStatus sent) {
    return version != sent.version || (round != 0 && round != sent.round);
  }

  void write(Fields.Writer out) {
    out.number(version);
    out.number(supported);
    out.number(round);
    out.list(heldBy, out::text);
  }

  /** Reads the status at the end of a message, where earlier builds have none. */
  static FeatureStatus read(Fields.Reader in) {
    return in.hasMore()
        ? new FeatureStatus(in.number(), in.number(), in.number(), in.list(in::text))
        : NONE;
  }
}
