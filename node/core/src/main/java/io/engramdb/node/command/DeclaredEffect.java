package io.engramdb.node.command;

/** What a request that runs a script says beforehand of the script's effects. */
public enum DeclaredEffect {
  /** It changes nothing. */
  NONE,
  /** It may change data. */
  WRITES,
  /** It says nothing: what it may do shows when it does it. */
  UNKNOWN
}
