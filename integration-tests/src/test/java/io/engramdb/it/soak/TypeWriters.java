package io.engramdb.it.soak;

import io.engramdb.it.harness.FollowingClient.Outcome;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.Worker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Adds unique numbers to a time series, each sketch, a vector set and an array, in the slot that
 * moves. One script writes them all and a set of receipts, so each must hold exactly the receipts.
 * A round's keys are checked again after the next fault, and then deleted.
 */
final class TypeWriters implements SideLoad {
  private static final Duration PACE = Duration.ofMillis(150);
  private static final List<String> NAMES =
      List.of("receipts", "series", "cuckoo", "counts", "top", "digest", "vectors", "array");
  private static final String ADD =
      """
      local receipts, series, cuckoo, counts, top, digest, vectors, array = unpack(KEYS)
      local n = ARGV[1]
      if redis.call('EXISTS', receipts) == 0 then
        redis.call('CF.RESERVE', cuckoo, 4096)
        redis.call('CMS.INITBYDIM', counts, 100, 3)
        redis.call('TOPK.RESERVE', top, 3)
        redis.call('TDIGEST.CREATE', digest)
      end
      redis.call('TS.ADD', series, n, 1, 'ON_DUPLICATE', 'SUM')
      redis.call('CF.ADD', cuckoo, n)
      redis.call('CMS.INCRBY', counts, 'item', 1)
      redis.call('TOPK.ADD', top, 'item')
      redis.call('TDIGEST.ADD', digest, n)
      redis.call('VADD', vectors, 'VALUES', 2, n % 100, 50, n)
      redis.call('ARSET', array, n, n)
      return redis.call('SADD', receipts, n)
      """;

  /**
   * Returns the receipts, and the names of the values that disagree with them. It uses few
   * commands, because with {@code --flash} each one loads the whole value.
   */
  private static final String READ =
      """
      local receipts, series, cuckoo, counts, top, digest, vectors, array = unpack(KEYS)
      local numbers, wrong = redis.call('SMEMBERS', receipts), {}
      if #numbers == 0 then return {numbers, redis.call('EXISTS', unpack(KEYS)) == 0 and {} or {'keys'}} end
      local function expect(name, holds)
        if not holds and #wrong < 10 then wrong[#wrong + 1] = name end
      end
      local function info(command, key, field)
        local fields = redis.call(command, key)
        for i = 1, #fields, 2 do
          if (type(fields[i]) == 'table' and fields[i].ok or fields[i]) == field then return fields[i + 1] end
        end
      end
      expect('series', info('TS.INFO', series, 'totalSamples') == #numbers)
      expect('cuckoo', info('CF.INFO', cuckoo, 'Number of items inserted') == #numbers)
      expect('counts', redis.call('CMS.QUERY', counts, 'item')[1] == #numbers)
      expect('top', redis.call('TOPK.LIST', top, 'WITHCOUNT')[2] == #numbers)
      expect('digest', info('TDIGEST.INFO', digest, 'Observations') == #numbers)
      expect('vectors', redis.call('VCARD', vectors) == #numbers)
      expect('array', redis.call('ARCOUNT', array) == #numbers)
      local sampled, named = {}, {}
      for _, sample in ipairs(redis.call('TS.RANGE', series, '-', '+', 'FILTER_BY_VALUE', 1, 1)) do
        sampled[sample[1]] = true
      end
      for _, name in ipairs(redis.call('VRANGE', vectors, '-', '+')) do named[name] = true end
      for first = 1, #numbers, 1000 do
        local batch = {unpack(numbers, first, math.min(first + 999, #numbers))}
        local filtered = redis.call('CF.MEXISTS', cuckoo, unpack(batch))
        local stored = redis.call('ARMGET', array, unpack(batch))
        for i, n in ipairs(batch) do
          expect('series at ' .. n, sampled[tonumber(n)])
          expect('cuckoo at ' .. n, filtered[i] == 1)
          expect('vectors at ' .. n, named[n])
          expect('array at ' .. n, stored[i] == n)
        end
      end
      return {numbers, wrong}
      """;

  /** The numbers of one round: those that must have a receipt, and those that may. */
  private record Round(List<String> keys, Set<String> certain, Set<String> possible) {
    String[] script(String source, String... arguments) {
      return Stream.of(List.of("EVAL", source, "" + keys.size()), keys, List.of(arguments))
          .flatMap(List::stream)
          .toArray(String[]::new);
    }
  }

  private final Testbed testbed;
  private final AtomicLong sequence = new AtomicLong();
  private final Deque<Round> rounds = new ArrayDeque<>();
  private List<PinnedClient> clients = List.of();
  private Worker worker;
  private long checked;

  TypeWriters(Testbed testbed) {
    this.testbed = testbed;
  }

  @Override
  public void begin(int number) {
    List<String> keys = NAMES.stream().map(name -> Load.TAG + "types:" + number + name).toList();
    Round round = new Round(keys, ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet());
    rounds.addLast(round);
    clients =
        testbed.hosts().stream()
            .map(host -> new PinnedClient(testbed, host, Route.ENDPOINT))
            .toList();
    worker = Worker.start("types", clients.size(), index -> add(clients.get(index), round));
  }

  private void add(PinnedClient client, Round round) {
    String number = Long.toString(sequence.incrementAndGet());
    Outcome outcome = client.call(round.script(ADD, number));
    if (outcome instanceof Outcome.Answered) {
      round.certain().add(number);
    }
    if (!(outcome instanceof Outcome.Refused)) {
      round.possible().add(number);
    }
    testbed.pause(PACE);
  }

  @Override
  public void check() {
    worker.stop();
    clients.forEach(PinnedClient::close);
    rounds.forEach(this::check);
    if (rounds.size() > 1) {
      Round oldest = rounds.removeFirst();
      testbed.onPrimary(
          Stream.concat(Stream.of("DEL"), oldest.keys().stream()).toArray(String[]::new));
    }
    checked += rounds.getLast().certain().size();
  }

  private void check(Round round) {
    List<Reply> reply = testbed.onPrimary(round.script(READ)).items();
    Set<String> receipts = Set.copyOf(reply.getFirst().texts());
    String name = round.keys().getFirst();
    if (!receipts.containsAll(round.certain())) {
      throw new AssertionError(name + " lacks an acknowledged write");
    }
    if (!round.possible().containsAll(receipts)) {
      throw new AssertionError(name + " has a refused write");
    }
    if (!reply.getLast().items().isEmpty()) {
      throw new AssertionError("these disagree with " + name + ": " + reply.getLast().texts());
    }
    round.certain().addAll(receipts);
  }

  @Override
  public void print() {
    System.out.printf(
        Locale.ROOT, "writes to each of series, sketches, vector sets and arrays: %d%n", checked);
  }
}
