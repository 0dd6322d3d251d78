package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.command.Args;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.journal.FinalExpiries.Expiry;
import io.engramdb.node.shard.Shard;
import io.engramdb.snapshot.time.LogTime;
import java.util.List;
import java.util.Set;

/**
 * Makes recent expiries final before a primary's era ends.
 *
 * <p>Each region expires keys by itself. A key whose expiry is not stable returns when the clock is
 * set back, which saves it if only this region's clock was fast. But a peer with the same wrong
 * time may have dropped it for good. An operation without an effect, at the old time, expires such
 * a key in every region.
 */
final class EraEnd {
  /** How far a peer's stable time may be ahead of this shard's. */
  private static final long MAX_LAG_MS = 30_000;

  private static final byte[] PEXPIREAT = "pexpireat".getBytes(US_ASCII);
  private static final byte[] LONG_AGO = "1".getBytes(US_ASCII);
  private static final byte[] ONLY_IF_LATER = "GT".getBytes(US_ASCII);

  private final Shard shard;
  private final JournalState state;
  private final Backlog backlog;
  private final JournalWriter writer;

  EraEnd(Shard shard, JournalState state, Backlog backlog, JournalWriter writer) {
    this.shard = shard;
    this.state = state;
    this.backlog = backlog;
    this.writer = writer;
  }

  /** Runs within a batch, before the clock moves by {@code stepMs}. */
  void confirmExpiries(Set<Integer> peers, long stepMs) {
    for (int i = 0; i < state.keyspaces.count() && !shard.limits().dataStill; i++) {
      state.keyspaces.database(i).expireDue(Integer.MAX_VALUE);
    }
    List<Expiry> expiries = writer.finalExpiries.removeAll();
    expiries.removeIf(expiry -> expiry.ms < shard.nowMs() - 2 * MAX_LAG_MS);
    state.journals.forEach(
        journal -> {
          if (journal.endsWithExpiry()) {
            expiries.add(new Expiry(journal));
          }
        });
    for (Expiry expiry : expiries) {
      if (backlog.owned().contains(expiry.slot) && mayBeDropped(expiry, peers, stepMs)) {
        confirm(writer.open(expiry.database, expiry.key));
      }
    }
  }

  private void confirm(Journal journal) {
    Args lookup = Args.of(PEXPIREAT, journal.key, LONG_AGO, ONLY_IF_LATER);
    writer.cover(journal, null);
    writer.accept(journal, Operation.of(writer.nextStamp(), journal.database, lookup), false);
  }

  /** A peer drops a key only after the clocks of all regions have passed its deadline. */
  private boolean mayBeDropped(Expiry expiry, Set<Integer> peers, long stepMs) {
    long slowestMs =
        peers.stream().mapToLong(peer -> state.marks.at(peer, expiry.slot).ms()).min().orElse(0);
    boolean peersAgree = shard.nowMs() <= slowestMs + MAX_LAG_MS;
    boolean peersAreFast = slowestMs > shard.nowMs() + stepMs + LogTime.TOLERANCE_MS;
    return (peersAgree || peersAreFast) && expiry.ms <= slowestMs + MAX_LAG_MS;
  }
}
