package io.engramdb.it.soak;

import static java.util.Objects.requireNonNull;

import io.engramdb.it.harness.FollowingClient.Outcome;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps both shards at {@code maxmemory} with packed hashes, sets, sorted sets and lists. Each
 * collection must be whole or evicted. The data that the other loads check have no TTL, and stay.
 */
@NullMarked
final class FullMemory implements SideLoad {
  static final String DIRECTIVES = "maxmemory 24mb\nmaxmemory-policy volatile-lru\n";

  private static final Duration PACE = Duration.ofMillis(200);
  private static final int BATCH = 40;
  private static final int MAX_FILLING_BATCHES = 5000;
  private static final int CHECKED_BATCHES = 50;

  /** A collection's number determines its type and its elements. */
  private static final String PRELUDE =
      """
      local first, last = tonumber(ARGV[1]), tonumber(ARGV[2])
      local function element(n, i) return i .. ':' .. n .. string.rep('x', 40) end
      """;

  /** Grows each collection element by element. The TTL outlasts every jump of a clock. */
  private static final String WRITE =
      PRELUDE
          + """
          for n = first, last do
            local key, kind = KEYS[1] .. n, n % 4
            redis.call('DEL', key)
            for i = 1, 9 do
              if kind == 0 then redis.call('HSET', key, i, element(n, i))
              elseif kind == 1 then redis.call('SADD', key, element(n, i))
              elseif kind == 2 then redis.call('ZADD', key, i, element(n, i))
              else redis.call('RPUSH', key, element(n, i)) end
            end
            redis.call('EXPIRE', key, 30 * 86400)
          end
          return 1
          """;

  /** Returns how many of the collections exist, and the names of those that are wrong. */
  private static final String READ =
      PRELUDE
          + """
          local found, wrong = 0, {}
          for n = first, last do
            local key, kind, elements = KEYS[1] .. n, n % 4
            if kind == 0 then elements = redis.call('HVALS', key)
            elseif kind == 1 then elements = redis.call('SMEMBERS', key)
            elseif kind == 2 then elements = redis.call('ZRANGE', key, 0, -1)
            else elements = redis.call('LRANGE', key, 0, -1) end
            if #elements > 0 then
              found = found + 1
              if kind < 2 then table.sort(elements) end
              local isWhole = #elements == 9 and redis.call('OBJECT', 'ENCODING', key) == 'listpack'
              for i = 1, 9 do isWhole = isWhole and elements[i] == element(n, i) end
              if not isWhole then wrong[#wrong + 1] = key end
            end
          end
          return {found, wrong}
          """;

  private final Testbed testbed;
  private final AtomicLong batches = new AtomicLong();
  private final AtomicLong acknowledged = new AtomicLong();
  private List<PinnedClient> clients = List.of();
  private @Nullable Worker worker;
  private long checked;

  FullMemory(Testbed testbed) {
    this.testbed = testbed;
  }

  /** Must follow the bank's first call, which moves a slot: an eviction would fail that move. */
  @Override
  public void begin(int round) throws IOException {
    if (worker == null) {
      fill();
    }
    clients =
        testbed.hosts().stream()
            .map(host -> new PinnedClient(testbed, host, Route.ENDPOINT))
            .toList();
    worker = Worker.start("collections", clients.size(), index -> write(clients.get(index)));
  }

  private void fill() throws IOException {
    while (!hasEvicted(0) || !hasEvicted(1)) {
      if (batches.get() > MAX_FILLING_BATCHES) {
        throw new AssertionError("a shard evicts nothing");
      }
      for (int i = 0; i < CHECKED_BATCHES; i++) {
        testbed.onPrimary(script(WRITE, batches.getAndIncrement()));
      }
    }
  }

  private boolean hasEvicted(int shard) throws IOException {
    return Long.parseLong(testbed.primaryOf(shard).field("stats", "evicted_keys")) > 0;
  }

  /** The batches alternate between the shards. */
  private static String[] script(String source, long batch) {
    String tag = batch % 2 == 0 ? Bank.ON_FIRST_SHARD : Bank.ON_SECOND_SHARD;
    long first = batch * BATCH;
    return new String[] {
      "EVAL", source, "1", tag + "packed:", "" + first, "" + (first + BATCH - 1)
    };
  }

  private void write(PinnedClient client) {
    if (client.call(script(WRITE, batches.getAndIncrement())) instanceof Outcome.Answered) {
      acknowledged.addAndGet(BATCH);
    }
    testbed.pause(PACE);
  }

  /** Reads batches of all ages. */
  @Override
  public void check() {
    requireNonNull(worker).stop();
    clients.forEach(PinnedClient::close);
    // An odd step reaches both shards.
    long step = (batches.get() / CHECKED_BATCHES) | 1;
    long found = 0;
    for (long batch = batches.get() - 1; batch >= 0; batch -= step) {
      List<Reply> reply = testbed.onPrimary(script(READ, batch)).items();
      if (!reply.getLast().items().isEmpty()) {
        throw new AssertionError("these are not whole and packed: " + reply.getLast().texts());
      }
      found += reply.getFirst().number();
    }
    if (found == 0) {
      throw new AssertionError("all packed collections are gone");
    }
    checked += found;
  }

  @Override
  public void print() {
    System.out.printf(
        Locale.ROOT,
        "packed collections in full memory: %d written, %d checked%n",
        acknowledged.get(),
        checked);
  }
}
