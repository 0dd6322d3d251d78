package io.engramdb.node.shard;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.engine.ColdRecord;
import io.engramdb.node.engine.ColdTier;
import io.engramdb.node.engine.Keyspaces;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the cold values that a sequence of requests will read, from their key specifications. A
 * wrong prediction costs a needless or a blocking read, never a wrong reply. Shard thread only.
 */
final class NeededValues {

  /** How many of the clients that are blocked on a written key are expected to run. */
  private static final int MAX_WOKEN = 16;

  private final Keyspaces keyspaces;
  private final ColdTier tier;
  private final BlockedClients blocked;
  private final long limitBytes;
  private final List<ColdRecord> records = new ArrayList<>();

  private long bytes;
  private int database;

  NeededValues(Keyspaces keyspaces, ColdTier tier, BlockedClients blocked, long limitBytes) {
    this.keyspaces = keyspaces;
    this.tier = tier;
    this.blocked = blocked;
    this.limitBytes = limitBytes;
  }

  void clear() {
    records.clear();
    bytes = 0;
  }

  /** Sets the database of the following requests, if it exists. */
  void select(long index) {
    if (index >= 0 && index < keyspaces.count()) {
      database = (int) index;
    }
  }

  /** Valid until {@link #clear}. */
  List<ColdRecord> records() {
    return records;
  }

  /** Whether values were left out because they exceed the limit. */
  boolean isTruncated() {
    return bytes > limitBytes;
  }

  void add(ColdRecord record) {
    bytes += ValuePrefetcher.cost(record);
    if (!isTruncated() || records.isEmpty()) {
      records.add(record);
    }
  }

  void addRequest(@Nullable CommandSpec spec, Args args) {
    if (spec == null || !spec.acceptsWords(args.count())) {
      return;
    }
    if (spec.keys().isEmpty()) {
      if (spec.name().equals("select")) {
        select(args.longOr(1, -1));
      }
      return;
    }
    addKeys(spec, args);
    if (!spec.onlyReads() && blocked.size() > 0) {
      // Woken clients run atomically with this request, so they cannot wait for a read themselves.
      for (KeySpec keys : spec.keys()) {
        keys.visit(
            args,
            place -> blocked.visitWaiting(database, args.bytes(place), MAX_WOKEN, this::addKeys));
      }
    }
  }

  private void addKeys(CommandSpec spec, Args args) {
    List<KeySpec> keys = spec.coldReads(args);
    for (int i = 0; i < keys.size(); i++) {
      keys.get(i).visit(args, place -> addKey(args, place));
    }
  }

  private void addKey(Args args, int place) {
    ColdRecord record =
        tier.findCold(database, args.array(), args.offset(place), args.length(place));
    if (record != null) {
      add(record);
    }
  }
}
