package io.engramdb.node.shard;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.engine.ColdRecord;
import io.engramdb.node.engine.ColdTier;
import io.engramdb.node.engine.Keyspaces;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects the cold values that a sequence of requests will read, from their key specifications. A
 * wrong prediction costs a needless or a blocking read, never a wrong reply. Shard thread only.
 */
final class NeededValues {

  /** Commands that use only what stays in memory, although their key flags do not say so. */
  private static final Set<String> KEY_ONLY =
      Set.of(
          "exists",
          "touch",
          "type",
          "ttl",
          "pttl",
          "expiretime",
          "pexpiretime",
          "expire",
          "pexpire",
          "expireat",
          "pexpireat",
          "persist",
          "del",
          "unlink",
          "watch",
          "object|freq",
          "object|idletime",
          "memory|usage");

  private static final List<String> READING_SET_OPTIONS =
      List.of("GET", "IFEQ", "IFNE", "IFDEQ", "IFDNE");

  /** How many of the clients that are blocked on a written key are expected to run. */
  private static final int MAX_WOKEN = 16;

  private final Keyspaces keyspaces;
  private final ColdTier tier;
  private final BlockedClients blocked;
  private final long limitBytes;
  private final List<ColdRecord> records = new ArrayList<>();

  /** By command number, filled at first use. */
  private final List<@Nullable List<KeySpec>> readKeys = new ArrayList<>();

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
    if (spec.isWrite() && !readsOldValue(spec, args)) {
      return;
    }
    List<KeySpec> keys = readKeysOf(spec);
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

  private static boolean readsOldValue(CommandSpec spec, Args args) {
    return switch (spec.name()) {
      case "set" -> hasReadingOption(args);
      case "delex" -> args.count() > 2;
      default -> true;
    };
  }

  private static boolean hasReadingOption(Args set) {
    for (int i = 3; i < set.count(); i++) {
      for (String option : READING_SET_OPTIONS) {
        if (set.is(i, option)) {
          return true;
        }
      }
    }
    return false;
  }

  private List<KeySpec> readKeysOf(CommandSpec spec) {
    while (readKeys.size() <= spec.number()) {
      readKeys.add(null);
    }
    List<KeySpec> keys = readKeys.get(spec.number());
    if (keys == null) {
      keys =
          KEY_ONLY.contains(spec.fullName())
              ? List.of()
              : spec.keys().stream().filter(NeededValues::isRead).toList();
      readKeys.set(spec.number(), keys);
    }
    return keys;
  }

  private static boolean isRead(KeySpec keys) {
    return !keys.flags().contains(KeyFlag.OW) && !keys.flags().contains(KeyFlag.NOT_KEY);
  }
}
