package io.engramdb.compat.clients;

import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One connection that repeats a step, and the check of its replies. In commands and expected
 * replies, {@code #} stands for the number of the step. A write that is lost or runs twice changes
 * a number in the replies, or blocks the loop.
 */
@NullMarked
final class CountingLoop {
  /** Excludes the parts of stream ids. */
  private static final Pattern NUMBER = Pattern.compile("(?<![\\d-])\\d+(?![\\d-])");

  /** How a client sends the commands of a step. */
  enum Mode {
    SINGLY,
    PIPELINE,
    TRANSACTION,
    /** Subscribes to the key, and reports each message. */
    SUBSCRIPTION
  }

  /** What the loops do. In their commands, {@code @} stands for the loop's key. */
  enum Work {
    INCR(Mode.SINGLY, "#", "INCR @"),
    LPUSH(Mode.SINGLY, "#", "LPUSH @ x"),
    MULTI(Mode.TRANSACTION, "# #", "LPUSH @:list x", "INCR @"),
    EVAL(Mode.SINGLY, "#", "EVAL return(redis.call('INCR',KEYS[1])) 1 @"),
    BLMOVE(Mode.SINGLY, "1 #", "RPUSH @ #", "BLMOVE @ @:done LEFT RIGHT 0"),
    SPOP(Mode.SINGLY, "1 #", "SADD @ #", "SPOP @"),
    STREAM(Mode.SINGLY, "#", "XADD @ * step #", "XREADGROUP GROUP readers one COUNT 1 STREAMS @ >"),
    // The tags {a} and {b} are on different shards.
    PIPELINE(Mode.PIPELINE, "# # # #", "INCR {a}@", "INCR {b}@", "GET {a}@", "LPUSH {b}@:list x"),
    MULTI_ACROSS_SHARDS(Mode.TRANSACTION, "# #", "INCR {a}@", "INCR {b}@"),
    MSET_ACROSS_SHARDS(
        Mode.SINGLY, "# # 2", "MSET {a}@ # {b}@ #", "MGET {a}@ {b}@", "DEL {a}@ {b}@"),
    /** Waits throughout each event, until the test pushes the next number. */
    BLOCKED(Mode.SINGLY, "#", "BLMOVE @ @:done LEFT RIGHT 0"),
    SUBSCRIBED(Mode.SUBSCRIPTION, "#");

    private final Mode mode;
    private final String expected;
    private final String commands;

    Work(Mode mode, String expected, String... commands) {
      this.mode = mode;
      this.expected = expected;
      this.commands = String.join("\n", commands);
    }
  }

  /** What a client needs to know. Programs get it as JSON. */
  record Script(int port, Mode mode, String key, List<List<String>> commands) {
    List<List<String>> commandsOf(long step) {
      return commands.stream()
          .map(words -> words.stream().map(word -> word.replace("#", "" + step)).toList())
          .toList();
    }
  }

  final Work work;
  final Script script;
  private volatile long steps;
  private volatile @Nullable String failure;

  /** The name must be unique, and have no digits. */
  CountingLoop(String name, int port, Work work) {
    this.work = work;
    String key = "{" + name + ":" + work + "}";
    List<List<String>> commands =
        work.commands
            .replace("@", key)
            .lines()
            .map(line -> Arrays.asList(line.split(" ")))
            .toList();
    script = new Script(port, work.mode, key, commands);
  }

  /** Takes the replies of the next step, in any notation. */
  synchronized void replied(String replies) {
    List<String> numbers = NUMBER.matcher(replies).results().map(MatchResult::group).toList();
    String expected = work.expected.replace("#", "" + (steps + 1));
    if (!String.join(" ", numbers).equals(expected)) {
      failed("expected the numbers " + expected + ", but got " + replies);
    }
    steps++;
  }

  synchronized void failed(String reason) {
    if (failure == null) {
      failure = reason;
    }
  }

  long steps() {
    return steps;
  }

  boolean hasFailed() {
    return failure != null;
  }

  @Override
  public String toString() {
    return script.key + " after " + steps + " steps" + (failure == null ? "" : ": " + failure);
  }
}
