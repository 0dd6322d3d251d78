package io.engramdb.testing;

/** Keeps real clusters out of the unit tier. */
public final class Tiers {
  private Tiers() {}

  /** Fixtures call this before they start a node or a Raft group. */
  public static void requireCluster() {
    if ("unit".equals(System.getProperty("engram.tier"))) {
      throw new AssertionError("this test starts real members, so it needs @Tag(\"cluster\")");
    }
  }
}
