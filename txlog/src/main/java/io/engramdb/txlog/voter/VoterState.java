package io.engramdb.txlog.voter;

import java.util.Locale;

/** Whether a log voter contributes to the quorum. */
public enum VoterState {
  VOTING,

  /** It abstains until it has replaced a damaged log. */
  RECOVERING,

  /** It is cut off, or the shard has no leader. */
  NO_LEADER,

  /** A commit that needs it would have to wait until it has caught up. */
  LAGGING;

  public boolean isReady() {
    return this == VOTING;
  }

  /** The name in status output. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
