package io.engramdb.it.soak;

import io.engramdb.it.harness.FollowingClient.Outcome;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.history.RegionHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The keys that all regions write in one slot during one round: three counters, a queue, and keys
 * that one region creates and any region deletes. It records every write in its history.
 */
@NullMarked
final class RegionKeys {
  private static final String INCREMENT =
      """
      redis.call('INCRBY', KEYS[1] .. 'string', ARGV[1])
      redis.call('HINCRBY', KEYS[1] .. 'hash', 'n', ARGV[1])
      redis.call('ZINCRBY', KEYS[1] .. 'zset', ARGV[1], 'n')
      return redis.call('HINCRBY', KEYS[1] .. 'receipts', ARGV[1], 1)
      """;
  private static final String READ =
      """
      local prefix, taken = KEYS[1], {}
      for region = 1, ARGV[1] + 0 do
        taken[region] = redis.call('LRANGE', prefix .. 'taken:' .. (region - 1), 0, -1)
      end
      local counters = {
        redis.call('GET', prefix .. 'string') or '0',
        redis.call('HGET', prefix .. 'hash', 'n') or '0',
        redis.call('ZSCORE', prefix .. 'zset', 'n') or '0'}
      return {counters, redis.call('HGETALL', prefix .. 'receipts'),
        redis.call('LRANGE', prefix .. 'queue', 0, -1), taken,
        redis.call('KEYS', prefix .. 'item:*')}
      """;
  private static final String ERASE =
      "for _, key in ipairs(redis.call('KEYS', KEYS[1] .. '*')) do redis.call('DEL', key) end";
  private static final List<String> CREATIONS =
      List.of("SET @ v", "HSET @ f v", "SADD @ m", "ZADD @ 1 m", "RPUSH @ e", "XADD @ * f v");

  private final String prefix;
  private final AtomicLong sequence = new AtomicLong();
  private final Queue<String> toDelete = new ConcurrentLinkedQueue<>();
  private final Map<Integer, List<String>> deletedByRegion = new ConcurrentHashMap<>();
  private RegionHistory history = new RegionHistory();

  RegionKeys(String tag, int round) {
    prefix = tag + "regions:" + round + ":";
  }

  RegionHistory history() {
    return history;
  }

  /** Returns whether the increment was acknowledged. */
  boolean increment(PinnedClient client) {
    long amount = sequence.incrementAndGet();
    Outcome outcome = client.call("EVAL", INCREMENT, "1", prefix, Long.toString(amount));
    return record(outcome, acknowledged -> history.increment(amount, acknowledged));
  }

  void push(PinnedClient client) {
    String element = "e" + sequence.incrementAndGet();
    Outcome outcome = client.call("RPUSH", prefix + "queue", element);
    record(outcome, acknowledged -> history.push(element, acknowledged));
  }

  /** The region's own list shows what an unanswered pop has taken. */
  void take(PinnedClient client) {
    int region = client.host().region();
    Outcome outcome =
        client.call("LMOVE", prefix + "queue", prefix + "taken:" + region, "LEFT", "RIGHT");
    if (outcome instanceof Outcome.Unknown) {
      history.unknownTake(region);
    } else if (outcome instanceof Outcome.Answered(Reply reply) && !reply.isNil()) {
      history.take(region, reply.text());
    }
  }

  void create(PinnedClient client, Random random) {
    String key = prefix + "item:" + sequence.incrementAndGet();
    String template = CREATIONS.get(random.nextInt(CREATIONS.size()));
    Outcome outcome = client.call(template.replace("@", key).split(" "));
    if (record(outcome, acknowledged -> history.create(key, acknowledged))
        && random.nextInt(4) > 0) {
      toDelete.add(key);
    }
  }

  /** Deletes a key only once it has arrived, so that the deletion is the later write. */
  void delete(PinnedClient client) {
    String key = toDelete.poll();
    if (key == null) {
      return;
    }
    if (!exists(client, key)) {
      toDelete.add(key);
    } else if (record(client.call("DEL", key), acknowledged -> history.delete(key, acknowledged))) {
      deletedIn(client).add(key);
    }
  }

  /** A key must not return even for a moment in the region that has deleted it. */
  void probeDeleted(PinnedClient client, Random random) {
    List<String> deleted = deletedIn(client);
    if (!deleted.isEmpty()) {
      String key = deleted.get(random.nextInt(deleted.size()));
      if (exists(client, key)) {
        throw new AssertionError("the deleted key " + key + " has returned on " + client.host());
      }
    }
  }

  private List<String> deletedIn(PinnedClient client) {
    return deletedByRegion.computeIfAbsent(
        client.host().region(), _ -> new CopyOnWriteArrayList<>());
  }

  private static boolean exists(PinnedClient client, String key) {
    return client.call("EXISTS", key) instanceof Outcome.Answered(Reply reply)
        && reply.number() == 1;
  }

  /** Records a write unless it was refused, and returns whether it was acknowledged. */
  private static boolean record(Outcome outcome, Consumer<Boolean> recorder) {
    boolean acknowledged = outcome instanceof Outcome.Answered;
    if (acknowledged || outcome instanceof Outcome.Unknown) {
      recorder.accept(acknowledged);
    }
    return acknowledged;
  }

  /** Checks each region against the history and, without relying on verify, against the others. */
  void check(Testbed testbed) {
    List<RegionHistory.State> states = new ArrayList<>();
    for (int region = 0; region < Regions.NAMES.size(); region++) {
      String where = prefix + "* in " + Regions.NAMES.get(region);
      states.add(read(testbed, region));
      try {
        history.check(states.getLast());
      } catch (AssertionError e) {
        throw new AssertionError(where + ": " + e.getMessage(), e);
      }
      if (!states.getLast().equals(states.getFirst())) {
        throw new AssertionError(where + " differ from those in " + Regions.NAMES.getFirst());
      }
    }
  }

  private RegionHistory.State read(Testbed testbed, int region) {
    String regions = Integer.toString(Regions.NAMES.size());
    List<Reply> parts = testbed.inRegion(region, "EVAL", READ, "1", prefix, regions).items();
    List<String> pairs = parts.get(1).texts();
    Map<String, Long> receipts = new HashMap<>();
    for (int i = 0; i < pairs.size(); i += 2) {
      receipts.put(pairs.get(i), Long.valueOf(pairs.get(i + 1)));
    }
    return new RegionHistory.State(
        parts.get(0).items().stream().map(Reply::number).toList(),
        receipts,
        parts.get(2).texts(),
        parts.get(3).items().stream().map(Reply::texts).toList(),
        Set.copyOf(parts.get(4).texts()));
  }

  /** Deletes all keys in one region. Later checks require that no region has any of them. */
  void erase(Testbed testbed, int region) {
    testbed.inRegion(region, "EVAL", ERASE, "1", prefix);
    history = new RegionHistory();
  }
}
