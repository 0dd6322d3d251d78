package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.exec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Transfers between accounts in three slots, whose total is zero in every read. */
@NullMarked
final class Bank implements ClientLoad.Work {
  private static final List<String> ACCOUNTS =
      List.of("{a}0", "{a}1", "{b}0", "{b}1", "{c}0", "{c}1");
  private static final String TRANSFER =
      "redis.call('DECR', KEYS[1]) redis.call('INCR', KEYS[2]) return redis.call('INCR', KEYS[3])";
  private static final Pattern VALUE = Pattern.compile("\\$\\d+\\|(-?\\d+)");

  private final AtomicInteger acknowledged = new AtomicInteger();
  private final AtomicInteger unanswered = new AtomicInteger();

  Bank(RespSocket client) throws IOException {
    check(client, "MSET count 0 " + String.join(" 0 ", ACCOUNTS) + " 0", "+OK|");
  }

  @Override
  public void run(RespSocket client, SplittableRandom random) throws IOException {
    String from = ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
    String to = ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
    if (random.nextInt(3) == 0) {
      transferByScript(client, from, to);
    } else {
      transferByExec(client, from, to, random.nextBoolean());
    }
    balances(client);
    accepted(client.ask("MSET {c}mark N {a}mark N {b}mark N".replace("N", "" + random.nextInt())));
    assertEquals(1, numbers(client, "MGET {a}mark {b}mark {c}mark").stream().distinct().count());
  }

  private void transferByScript(RespSocket client, String from, String to) throws IOException {
    unanswered.incrementAndGet();
    String reply = client.ask("EVAL \"" + TRANSFER + "\" 3 " + from + " " + to + " count");
    unanswered.decrementAndGet();
    assertTrue(accepted(reply).startsWith(":"), reply);
    acknowledged.incrementAndGet();
  }

  private void transferByExec(RespSocket client, String from, String to, boolean watches)
      throws IOException {
    String debit = "DECR " + from;
    if (watches) {
      accepted(client.ask("WATCH " + from));
      debit = "SET " + from + " " + (numbers(client, "GET " + from).getFirst() - 1);
    }
    unanswered.incrementAndGet();
    String reply = exec(client, debit + "; INCR " + to + "; INCR count");
    unanswered.decrementAndGet();
    if (!watches || !reply.equals("*-1|")) {
      assertTrue(accepted(reply).startsWith("*3|"), reply);
      acknowledged.incrementAndGet();
    }
  }

  List<Long> balances(RespSocket client) throws IOException {
    List<Long> balances = numbers(client, "MGET " + String.join(" ", ACCOUNTS));
    assertEquals(0, balances.stream().mapToLong(Long::longValue).sum(), balances::toString);
    return balances;
  }

  /** Every acknowledged transfer has happened once, and no refused one has. */
  void audit(RespSocket client) throws IOException {
    balances(client);
    long extra = numbers(client, "GET count").getFirst() - acknowledged.get();
    assertTrue(extra >= 0 && extra <= unanswered.get(), extra + " unacknowledged transfers");
  }

  private static List<Long> numbers(RespSocket client, String command) throws IOException {
    String reply = accepted(client.ask(command));
    return VALUE.matcher(reply).results().map(match -> Long.valueOf(match.group(1))).toList();
  }

  private static String accepted(String reply) throws IOException {
    if (reply.startsWith("-")) {
      throw new IOException(reply);
    }
    return reply;
  }
}
