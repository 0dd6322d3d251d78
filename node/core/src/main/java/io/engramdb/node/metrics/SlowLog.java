package io.engramdb.node.metrics;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Excerpt;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * The recent commands whose cost reached a threshold, newest first. The cost is microseconds in the
 * slow log, and bytes in the logs of large requests and replies. Long requests are cut, passwords
 * are left out. Shard thread only, but for the two settings.
 */
public final class SlowLog {

  /** Words of a request that are kept. */
  private static final int MAX_WORDS = 32;

  /** Bytes of a word that are kept. */
  private static final int MAX_WORD_BYTES = 128;

  private static final Bytes REDACTED = Bytes.utf8("(redacted)");

  /** One command that cost too much. */
  public record SlowCommand(
      long id,
      long atSeconds,
      long cost,
      List<Bytes> words,
      String clientAddress,
      Bytes clientName) {}

  private final Deque<SlowCommand> entries = new ArrayDeque<>();
  private volatile long threshold = 10_000;
  private volatile int maxEntries = 128;
  private long nextId;

  /** The least cost of an entry: negative for never, 0 for every command. */
  public void setThreshold(long cost) {
    threshold = cost;
  }

  /** The directive {@code slowlog-max-len}, or its equivalent. */
  public void setMaxEntries(int entryCount) {
    maxEntries = entryCount;
  }

  /** Whether a command of this cost is kept. */
  public boolean keeps(long cost) {
    long least = threshold;
    return least >= 0 && cost >= least;
  }

  /** Keeps the command if it took too long. */
  public void offer(CommandSpec spec, Args args, ClientState client, long elapsedNs, long nowMs) {
    if (keeps(elapsedNs / 1000)) {
      add(spec, args, client, elapsedNs / 1000, nowMs);
    }
  }

  /** As {@link #offer}, but also keeps EXEC, because none of its commands shows this time. */
  public void offerWait(CommandSpec spec, Args args, ClientState client, long waitNs, long nowMs) {
    if (keeps(waitNs / 1000)) {
      addEntry(spec, args, client, waitNs / 1000, nowMs);
    }
  }

  /** Keeps the command, unless it is one that no log shows. */
  public void add(CommandSpec spec, Args args, ClientState client, long cost, long nowMs) {
    if (!spec.has(CommandFlag.SKIP_SLOWLOG)) {
      addEntry(spec, args, client, cost, nowMs);
    }
  }

  private void addEntry(CommandSpec spec, Args args, ClientState client, long cost, long nowMs) {
    entries.addFirst(
        new SlowCommand(
            nextId++,
            nowMs / 1000,
            cost,
            wordsOf(spec, args),
            client.address,
            Excerpt.of(client.name)));
    trim();
  }

  private void trim() {
    while (entries.size() > maxEntries) {
      entries.removeLast();
    }
  }

  private static List<Bytes> wordsOf(CommandSpec spec, Args args) {
    int count = args.count();
    int kept = Math.min(count, MAX_WORDS);
    List<Bytes> words = new ArrayList<>(kept);
    for (int i = 0; i < kept; i++) {
      if (i == MAX_WORDS - 1 && count > MAX_WORDS) {
        words.add(Bytes.utf8("... (" + (count - i) + " more arguments)"));
      } else {
        words.add(spec.secrets().includes(args, i) ? REDACTED : cut(args, i));
      }
    }
    return words;
  }

  private static Bytes cut(Args args, int word) {
    int length = args.length(word);
    if (length <= MAX_WORD_BYTES) {
      return args.bytes(word);
    }
    byte[] tail =
        ("... (" + (length - MAX_WORD_BYTES) + " more bytes)").getBytes(StandardCharsets.US_ASCII);
    byte[] bytes =
        Arrays.copyOf(args.copyStart(word, MAX_WORD_BYTES), MAX_WORD_BYTES + tail.length);
    System.arraycopy(tail, 0, bytes, MAX_WORD_BYTES, tail.length);
    return Bytes.wrap(bytes);
  }

  /** Entries, newest first; at most {@code limit}. */
  public List<SlowCommand> newest(int limit) {
    trim();
    return entries.stream().limit(limit).toList();
  }

  public int size() {
    trim();
    return entries.size();
  }

  public void clear() {
    entries.clear();
  }
}
