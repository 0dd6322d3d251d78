package io.engramdb.it.soak;

import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Transfers amounts between accounts on both shards, through every endpoint. Each round has new
 * accounts, whose total must be 0 in every read. A transfer also appends a receipt to a ledger, and
 * the balances must follow from the receipts: after the round, and in a restore.
 */
@NullMarked
final class Bank implements SideLoad {
  static final String ON_FIRST_SHARD = "{first}";
  static final String ON_SECOND_SHARD = "{second}";

  /** The accounts are in the slot that moves, and in one slot of each shard. */
  private static final List<String> TAGS = List.of(Load.TAG, ON_FIRST_SHARD, ON_SECOND_SHARD);

  private static final int ACCOUNTS = 2 * TAGS.size();
  private static final int ROUNDS_PER_RESTORE = 5;
  private static final Duration REPLY_LIMIT = Duration.ofSeconds(3);
  private static final Duration PACE = Duration.ofMillis(100);

  /** Declares only its first key, so its shard learns of the others after it has written. */
  private static final String TRANSFER =
      """
      redis.call('DECRBY', KEYS[1], ARGV[1])
      redis.call('INCRBY', ARGV[2], ARGV[1])
      return redis.call('RPUSH', ARGV[3], ARGV[4])
      """;

  /** The test's clock says nothing about the log's time in these rounds. */
  private static final Set<Fault> CLOCK_FAULTS =
      EnumSet.of(Fault.CLOCK_JUMP, Fault.ALL_CLOCKS_FAST, Fault.ALL_CLOCKS_SLOW);

  private final Testbed testbed;

  /** The receipts of this round, each with a random time while its transfer ran. */
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

  private final Set<String> refused = ConcurrentHashMap.newKeySet();
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong reads = new AtomicLong();
  private volatile boolean running;
  private @Nullable Worker worker;
  private int round;
  private int nextRestoreRound = 1;
  private long transfers;
  private int restores;
  private long restoredTransfers;

  Bank(Testbed testbed) {
    this.testbed = testbed;
  }

  @Override
  public void begin(int newRound) throws IOException {
    if (worker == null) {
      open();
    }
    round = newRound;
    acknowledged.clear();
    refused.clear();
    running = true;
    List<Host> hosts = testbed.hosts();
    worker = Worker.start("bank", hosts.size(), index -> useOneConnection(hosts.get(index)));
  }

  /** Gives the second shard a slot that stays, and waits until transactions are available. */
  private void open() throws IOException {
    SlotMove.begin(testbed, testbed.primaryOf(0), ON_SECOND_SHARD);
    testbed.onAny(testbed.membersOf(1), "EXISTS", ON_SECOND_SHARD);
    testbed.awaitEndOfMove();
    for (Host host : testbed.members()) {
      testbed.until(
          "the endpoint of " + host + " crosses shards",
          () -> {
            try (RespClient client = host.connect(Host.ENDPOINT_PORT, REPLY_LIMIT)) {
              return !client.call("SUNION", account(1), account(2)).isError();
            }
          });
    }
  }

  @Override
  public void inject(Fault fault, FaultInjector injector, Random random) throws IOException {
    if (CLOCK_FAULTS.contains(fault)) {
      nextRestoreRound = Math.max(nextRestoreRound, round + 1);
    }
    injector.inject(fault);
  }

  private String prefix() {
    return "bank:" + round + ":";
  }

  private String account(int number) {
    return prefix() + TAGS.get(number % TAGS.size()) + number;
  }

  private String ledger(int number) {
    return prefix() + TAGS.get(number % TAGS.size()) + "ledger";
  }

  private List<String> balanceReads() {
    return IntStream.range(0, ACCOUNTS).mapToObj(i -> "GET " + account(i)).toList();
  }

  /** Reads the balances and then the ledgers. */
  private List<String> bookReads() {
    List<String> commands = new ArrayList<>(balanceReads());
    IntStream.range(0, TAGS.size()).forEach(i -> commands.add("LRANGE " + ledger(i) + " 0 -1"));
    return commands;
  }

  private void useOneConnection(Host host) {
    try (RespClient client = host.connect(Host.ENDPOINT_PORT, REPLY_LIMIT)) {
      while (running) {
        transfer(client);
        execute(client, balanceReads()).ifPresent(this::checkTotal);
        testbed.pause(PACE);
      }
    } catch (IOException _) {
      // The last transfer may have committed, which the ledgers show.
      testbed.pause(PACE);
    }
  }

  private boolean transfer(RespClient client) throws IOException {
    Random random = ThreadLocalRandom.current();
    int from = random.nextInt(ACCOUNTS);
    int to = (from + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
    long amount = sent.incrementAndGet();
    String receipt = from + ":" + to + ":" + amount;
    long sentMs = System.currentTimeMillis();
    String ledger = ledger(random.nextInt(TAGS.size()));
    List<String> commands =
        List.of(
            "DECRBY " + account(from) + " " + amount,
            "INCRBY " + account(to) + " " + amount,
            "RPUSH " + ledger + " " + receipt);
    String[] script = {
      "EVAL", TRANSFER, "1", account(from), "" + amount, account(to), ledger, receipt
    };
    if (random.nextBoolean()
        ? isRefusal(client.call(script))
        : execute(client, commands).isEmpty()) {
      refused.add(receipt);
      return false;
    }
    acknowledged.put(receipt, random.nextLong(sentMs, System.currentTimeMillis() + 1));
    return true;
  }

  /** Runs a transaction. Returns its replies, or nothing if it was refused. */
  private static Optional<List<Reply>> execute(RespClient client, List<String> commands)
      throws IOException {
    Reply reply = client.call("MULTI");
    if (!reply.isError()) {
      for (String command : commands) {
        Reply queued = client.call(command.split(" ", -1));
        if (queued.isError() && queued.text().startsWith("CROSSSLOT")) {
          throw new AssertionError("a client of the bank got " + queued + " for " + command);
        }
      }
      reply = client.call("EXEC");
    }
    return isRefusal(reply) ? Optional.empty() : Optional.of(reply.items());
  }

  /** Fails on an error that no fault explains. */
  private static boolean isRefusal(Reply reply) {
    if (reply.isError() && !reply.text().matches("(CLUSTERDOWN|TRYAGAIN|LOADING|EXECABORT).*")) {
      throw new AssertionError("a client of the bank got " + reply);
    }
    return reply.isError();
  }

  private static long[] balancesIn(List<Reply> replies) {
    return replies.stream()
        .limit(ACCOUNTS)
        .mapToLong(reply -> reply.isNil() ? 0 : Long.parseLong(reply.text()))
        .toArray();
  }

  private void checkTotal(List<Reply> replies) {
    if (Arrays.stream(balancesIn(replies)).sum() != 0) {
      throw new AssertionError("a read shows half a transfer: " + replies);
    }
    reads.incrementAndGet();
  }

  /** Checks the replies to {@link #bookReads}, and returns the receipts. */
  private Set<String> checkBooks(String source, List<Reply> replies) {
    Set<String> receipts = new HashSet<>();
    long[] expected = new long[ACCOUNTS];
    for (Reply ledger : replies.subList(ACCOUNTS, replies.size())) {
      for (String receipt : ledger.texts()) {
        if (!receipts.add(receipt) || refused.contains(receipt)) {
          throw new AssertionError(source + " has a repeated or refused transfer: " + receipt);
        }
        String[] parts = receipt.split(":", -1);
        expected[Integer.parseInt(parts[0])] -= Long.parseLong(parts[2]);
        expected[Integer.parseInt(parts[1])] += Long.parseLong(parts[2]);
      }
    }
    if (!Arrays.equals(expected, balancesIn(replies))) {
      throw new AssertionError(
          source
              + " has half a transfer: the balances are "
              + Arrays.toString(balancesIn(replies))
              + ", and the receipts say "
              + Arrays.toString(expected));
    }
    return receipts;
  }

  @Override
  public void check() throws IOException {
    running = false;
    if (worker != null) {
      worker.stop();
    }
    List<Reply> books =
        testbed.await(
            "transfers resume",
            () -> {
              Host host = testbed.members().getFirst();
              try (RespClient client = host.connect(Host.ENDPOINT_PORT, REPLY_LIMIT)) {
                return transfer(client) ? execute(client, bookReads()) : Optional.empty();
              }
            });
    Set<String> lost = new HashSet<>(acknowledged.keySet());
    lost.removeAll(checkBooks("the bank", books));
    if (!lost.isEmpty()) {
      throw new AssertionError("acknowledged transfers are lost: " + lost);
    }
    for (int i = 0; i < ACCOUNTS; i++) {
      testbed.onPrimary("DEL", account(i), ledger(i));
    }
    transfers += acknowledged.size();
  }

  /** Restores the books to a random time of the round. */
  @Override
  public void checkWithoutLoad() throws IOException {
    if (round < nextRestoreRound) {
      return;
    }
    List<Long> times = List.copyOf(acknowledged.values());
    long timeMs = times.get(ThreadLocalRandom.current().nextInt(times.size()));
    testbed.awaitArchive(timeMs);
    List<Reply> books = testbed.backups().restore(prefix() + "*", timeMs, bookReads());
    restoredTransfers += checkBooks("a restore to " + timeMs, books).size();
    restores++;
    nextRestoreRound = round + ROUNDS_PER_RESTORE;
  }

  @Override
  public void print() {
    System.out.printf(
        Locale.ROOT,
        "bank: %d transfers, %d reads of the total, %d restores with %d transfers%n",
        transfers,
        reads.get(),
        restores,
        restoredTransfers);
  }
}
