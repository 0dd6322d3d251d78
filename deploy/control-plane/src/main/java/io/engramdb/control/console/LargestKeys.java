package io.engramdb.control.console;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Gatherers;

/** Asks the primary of each shard for its largest keys and fullest slots. */
final class LargestKeys {
  /** The browser waits for two minutes. */
  private static final Duration TIMEOUT = Duration.ofSeconds(100);

  private static final int PARALLELISM = 64;

  record LargeKey(RankedKey key, String type) {}

  record FullSlot(long slot, String shard, long bytes, long keys) {}

  record Failure(String shard, String reason) {}

  record Report(List<LargeKey> keys, List<FullSlot> slots, List<Failure> failures) {}

  private LargestKeys() {}

  static Report find(ClusterNodes nodes) {
    long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
    List<Report> parts =
        nodes.shards().stream()
            .gather(Gatherers.mapConcurrent(PARALLELISM, id -> measure(nodes, id, deadlineNanos)))
            .toList();
    List<LargeKey> keys = parts.stream().flatMap(part -> part.keys().stream()).toList();
    List<FullSlot> slots = parts.stream().flatMap(part -> part.slots().stream()).toList();
    return new Report(
        HotKeys.top(keys, large -> large.key().amount()),
        HotKeys.top(slots, FullSlot::bytes),
        parts.stream().flatMap(part -> part.failures().stream()).toList());
  }

  private static Report measure(ClusterNodes nodes, String shard, long deadlineNanos) {
    try (NodeConnection primary = nodes.connectToPrimary(shard)) {
      List<LargeKey> keys = new ArrayList<>();
      for (Reply row : rank(primary, "BIGKEYS", deadlineNanos)) {
        RankedKey key =
            RankedKey.of(row.at(0).value(), row.at(3).number(), shard, row.at(1).number());
        keys.add(new LargeKey(key, row.at(2).text()));
      }
      // A large shard answers this from the scan that it has just made.
      List<FullSlot> slots = new ArrayList<>();
      for (Reply row : rank(primary, "BIGSLOTS", deadlineNanos)) {
        slots.add(new FullSlot(row.at(0).number(), shard, row.at(1).number(), row.at(2).number()));
      }
      return new Report(keys, slots, List.of());
    } catch (IOException e) {
      return new Report(List.of(), List.of(), List.of(new Failure(shard, reason(e))));
    }
  }

  private static List<Reply> rank(NodeConnection primary, String ranking, long deadlineNanos)
      throws IOException {
    primary.send("KEYSTATS", ranking, HotKeys.ROWS);
    long leftMs = Duration.ofNanos(deadlineNanos - System.nanoTime()).toMillis();
    if (!primary.awaitReply((int) Math.max(1, leftMs))) {
      throw new IOException("the scan took too long; run KEYSTATS BIGKEYS in a client");
    }
    return primary.receive().elements();
  }

  private static String reason(IOException failure) {
    String message = String.valueOf(failure.getMessage());
    return message.startsWith("ERR unknown command") ? "it needs a service update" : message;
  }
}
