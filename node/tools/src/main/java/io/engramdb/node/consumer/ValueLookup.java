package io.engramdb.node.consumer;

import io.engramdb.node.consumer.KeyRequests.Request;
import io.engramdb.node.replication.RespClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the sizes and values of keys. A key that cannot be read for a reason of its own is omitted.
 * A failure that would hit every key is thrown.
 */
public final class ValueLookup {
  /** The size of every key if the user may not run MEMORY USAGE. */
  public static final long UNKNOWN_SIZE = -1;

  private static final String KEY_DENIED = "NOPERM No permissions to access a key";

  /** A node that answers this often for a key, and then fails to send its value, never will. */
  private static final int MAX_DISCONNECTS = 3;

  private final KeyRequests requests;
  private boolean mayMeasure = true;

  /**
   * A key to read.
   *
   * @param omission why only its type and expiry time are wanted; null for the value
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Wanted(byte[] key, @Nullable String omission) {}

  /**
   * The state of a key.
   *
   * @param dump the payload of DUMP; null if the key does not exist or its value is omitted
   * @param expireAtMs negative if it does not expire
   * @param omission why the value is omitted, or null
   * @param type of an omitted value, if it is known
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Current(
      byte @Nullable [] dump, long expireAtMs, @Nullable String omission, @Nullable String type) {}

  ValueLookup(NodeConnections nodes) {
    requests = new KeyRequests(nodes);
  }

  /** The reason for omitting a value above the limit. */
  public static String tooLarge(long maxBytes) {
    return "larger than " + maxBytes + " bytes";
  }

  /** Returns the MEMORY USAGE of each key, which reads no value; 0 if there is no such key. */
  List<Long> sizes(long database, List<byte[]> keys) throws IOException {
    if (!mayMeasure) {
      return Collections.nCopies(keys.size(), UNKNOWN_SIZE);
    }
    List<Request> asked = keys.stream().map(key -> new Request(key, "MEMORY", "USAGE")).toList();
    requests.run(database, asked, 0);
    List<Long> sizes = new ArrayList<>();
    for (Request request : asked) {
      if (request.reply instanceof RespClient.ErrorReply error) {
        mayMeasure &= !deniesCommand(error);
        sizes.add(UNKNOWN_SIZE);
      } else {
        sizes.add(request.reply instanceof Long bytes ? bytes : 0L);
      }
    }
    return sizes;
  }

  private static boolean deniesCommand(RespClient.ErrorReply error) {
    return error.code().equals("NOPERM") && !deniesKey(error);
  }

  private static boolean deniesKey(RespClient.ErrorReply error) {
    return KEY_DENIED.equals(error.getMessage());
  }

  /** One read of some keys, through all its attempts. */
  final class Reading {
    private final long database;
    private final List<Wanted> keys;
    private final int maxBytes;
    private final List<Current> found = new ArrayList<>();
    private boolean triedPipeline;
    private int disconnects;

    Reading(long database, List<Wanted> keys, int maxBytes) {
      this.database = database;
      this.keys = keys;
      this.maxBytes = maxBytes;
    }

    /** After a lost connection it reads the keys singly, to learn whether one is the cause. */
    List<Current> attempt() throws IOException {
      if (!triedPipeline) {
        triedPipeline = true;
        try {
          found.addAll(read(keys));
        } catch (RespClient.ErrorReply refusal) {
          triedPipeline = false;
          throw refusal;
        }
      }
      while (found.size() < keys.size()) {
        found.add(readSingly(keys.get(found.size())));
        disconnects = 0;
      }
      return found;
    }

    private Current readSingly(Wanted wanted) throws IOException {
      String reason = "the node closes the connection instead of sending it";
      Wanted probe = wanted.omission() != null ? wanted : new Wanted(wanted.key(), reason);
      Current withoutValue = read(List.of(probe)).getFirst();
      if (wanted.omission() != null || disconnects == MAX_DISCONNECTS) {
        return withoutValue;
      }
      try {
        return read(List.of(wanted)).getFirst();
      } catch (IOException e) {
        disconnects += e instanceof RespClient.ErrorReply ? 0 : 1;
        throw e;
      }
    }

    private List<Current> read(List<Wanted> some) throws IOException {
      List<Request> asked = new ArrayList<>();
      for (Wanted wanted : some) {
        asked.add(new Request(wanted.key(), "PEXPIRETIME"));
        asked.add(new Request(wanted.key(), wanted.omission() == null ? "DUMP" : "TYPE"));
      }
      requests.run(database, asked, maxBytes);
      List<Current> values = new ArrayList<>();
      for (int i = 0; i < some.size(); i++) {
        values.add(current(some.get(i), asked.get(2 * i).reply, asked.get(2 * i + 1).reply));
      }
      return values;
    }

    private Current current(Wanted wanted, @Nullable Object expiry, @Nullable Object value)
        throws IOException {
      if (expiry instanceof RespClient.ErrorReply error && !deniesKey(error)) {
        throw error;
      }
      long expireAtMs = expiry instanceof Long ms ? ms : -1;
      if (wanted.omission() != null) {
        String type = value instanceof String name ? name : null;
        return new Current(null, expireAtMs, "none".equals(type) ? null : wanted.omission(), type);
      }
      return switch (expiry instanceof RespClient.ErrorReply ? expiry : value) {
        case RespClient.ErrorReply error when deniesCommand(error) -> throw error;
        case RespClient.ErrorReply error -> new Current(null, expireAtMs, error.getMessage(), null);
        case RespClient.Skipped _ -> new Current(null, expireAtMs, tooLarge(maxBytes), null);
        case null, default -> new Current((byte[]) value, expireAtMs, null, null);
      };
    }
  }
}
