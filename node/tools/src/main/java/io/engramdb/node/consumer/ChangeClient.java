package io.engramdb.node.consumer;

import io.engramdb.node.replication.Replies;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.RetryPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls {@code CHANGES} and looks up values. Repeats a call on other nodes until it succeeds or is
 * refused for good, which is reported as a {@link RespClient.ErrorReply}. For one thread.
 */
public final class ChangeClient {
  private static final Duration SILENT_OUTAGE = Duration.ofSeconds(2);

  private final NodeConnections nodes;
  private final ValueLookup values;
  private final @Nullable Duration outageLimit;
  private final Consumer<String> notes;
  private boolean wasReached;

  /**
   * A reply of {@code CHANGES READ}.
   *
   * @param events their fields in the server's order: numbers, bytes and lists of bytes
   */
  public record Page(String cursor, List<Map<String, Object>> events) {}

  private interface Call<T> {
    T run() throws IOException;
  }

  /** A null limit waits for the end of any outage. */
  public ChangeClient(
      NodeConnections nodes, @Nullable Duration outageLimit, Consumer<String> notes) {
    this.nodes = nodes;
    this.outageLimit = outageLimit;
    this.notes = notes;
    values = new ValueLookup(nodes);
  }

  /** Returns a new cursor; the start is NOW, SNAPSHOT, or AT and a time, and may end in COPY. */
  public String start(List<String> start, byte @Nullable [] pattern) throws IOException {
    List<byte[]> words = new ArrayList<>(List.of(Replies.word("CHANGES"), Replies.word("START")));
    start.forEach(word -> words.add(Replies.word(word)));
    if (pattern != null) {
      words.addAll(List.of(Replies.word("MATCH"), pattern));
    }
    return repeat(() -> Replies.text(call(words)));
  }

  /** Waits up to {@code blockMs} for events; 0 does not wait. */
  public Page read(String cursor, long count, int blockMs) throws IOException {
    List<String> words = new ArrayList<>(List.of("CHANGES", "READ", cursor, "COUNT", "" + count));
    if (blockMs > 0) {
      words.addAll(List.of("BLOCK", "" + blockMs));
    }
    List<?> reply = repeat(() -> (List<?>) call(words.stream().map(Replies::word).toList()));
    return new Page(
        Replies.text(reply.get(0)),
        ((List<?>) reply.get(1)).stream().map(Replies::fields).toList());
  }

  /** Returns the bytes of each key in memory, or {@link ValueLookup#UNKNOWN_SIZE}. */
  public List<Long> sizes(long database, List<byte[]> keys) throws IOException {
    return repeat(() -> values.sizes(database, keys));
  }

  /** Returns the current value of each key, in their order. Omits those with a longer payload. */
  public List<ValueLookup.Current> values(
      long database, List<ValueLookup.Wanted> keys, int maxBytes) throws IOException {
    ValueLookup.Reading reading = values.new Reading(database, keys, maxBytes);
    return repeat(reading::attempt);
  }

  private Object call(List<byte[]> words) throws IOException {
    RespClient client = nodes.to(nodes.current());
    client.send(words.toArray(byte[][]::new));
    client.flush();
    Object reply = client.receive();
    if (reply instanceof RespClient.ErrorReply error) {
      throw error;
    }
    return Objects.requireNonNull(reply);
  }

  private <T> T repeat(Call<T> call) throws IOException {
    RetryPolicy retries = new RetryPolicy(outageLimit);
    boolean reported = false;
    while (true) {
      try {
        T result = call.run();
        wasReached = true;
        if (reported) {
          notes.accept("the cluster answers again");
        }
        return result;
      } catch (IOException e) {
        Duration outage = retries.elapsed();
        wasReached |= e instanceof RespClient.ErrorReply;
        if (!mayPass(e)) {
          throw e;
        }
        nodes.close();
        if (!retries.pause()) {
          long seconds = Objects.requireNonNull(outageLimit).toSeconds();
          throw new IOException("gave up after " + seconds + " s: " + e.getMessage(), e);
        }
        if (!reported && outage.compareTo(SILENT_OUTAGE) >= 0) {
          notes.accept("waiting for the cluster: " + e.getMessage());
          reported = true;
        }
      }
    }
  }

  /** An address that has never answered is more likely wrong than down, unless told to wait. */
  private boolean mayPass(IOException failure) {
    if (failure instanceof RespClient.ErrorReply error) {
      return error.isTemporary();
    }
    return wasReached || outageLimit != null;
  }
}
