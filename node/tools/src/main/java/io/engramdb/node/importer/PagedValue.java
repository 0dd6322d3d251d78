package io.engramdb.node.importer;

import static io.engramdb.node.importer.Connection.list;
import static io.engramdb.node.importer.Connection.text;
import static io.engramdb.snapshot.rdb.RdbVisitor.UNKNOWN_COUNT;

import io.engramdb.node.replication.Replies;
import io.engramdb.node.replication.RespClient.ErrorReply;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.StreamId;
import io.engramdb.snapshot.rdb.StreamState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads one value by the commands of its type, in pages. The result is consistent only if nobody
 * writes the key meanwhile; such a write makes the import read it again.
 */
final class PagedValue {
  static final String ABSENT = "none";
  static final String JSON = "ReJSON-RL";
  static final Set<String> TYPES = Set.of("string", "list", "set", "zset", "hash", "stream", JSON);

  /** The encoding of a JSON document that is its text. */
  private static final int JSON_TEXT = 3;

  private static final int PAGE = 256;

  /** The key was deleted or replaced between two requests. */
  private static final class ChangedException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  @FunctionalInterface
  private interface Page {
    void accept(List<?> elements) throws IOException;
  }

  private final Connection connection;
  private final RdbKey key;
  private final byte[] name;
  private final RdbVisitor to;

  PagedValue(Connection connection, RdbKey key, RdbVisitor to) {
    this.connection = connection;
    this.key = key;
    this.to = to;
    name = key.name();
  }

  /**
   * Reads the value if its type is one of {@link #TYPES}.
   *
   * @return the type, or {@link #ABSENT} if the key has not existed throughout
   */
  String read() throws IOException {
    String type = text(connection.ask("TYPE", name));
    try {
      switch (type) {
        case "string" -> to.string(key, bytes(ask("GET", name)));
        case "list" -> readList();
        case "set" -> readSet();
        case "zset" -> readSortedSet();
        case "hash" -> readHash();
        case "stream" -> readStream();
        case JSON -> {
          ModuleData.Item json = new ModuleData.Blob(bytes(ask("JSON.GET", name)));
          to.module(key, new ModuleData(JSON, JSON_TEXT, List.of(json)));
        }
        default -> {}
      }
      return type;
    } catch (ChangedException e) {
      return ABSENT;
    }
  }

  private Object ask(Object... words) throws IOException {
    Object reply = connection.offer(words);
    if (reply instanceof ErrorReply error
        && !Set.of("WRONGTYPE", "NOGROUP").contains(error.code())
        && !String.valueOf(error.getMessage()).contains("no such key")) {
      connection.require(text(words[0]), error);
    }
    if (reply == null || reply instanceof ErrorReply) {
      throw new ChangedException();
    }
    return reply;
  }

  private static byte[] bytes(@Nullable Object reply) {
    return reply instanceof byte[] bytes ? bytes : Replies.word(text(reply));
  }

  private void readList() throws IOException {
    to.beginList(key, UNKNOWN_COUNT);
    List<?> page;
    long from = 0;
    do {
      page = list(ask("LRANGE", name, from, from + PAGE - 1));
      for (Object element : page) {
        to.element(bytes(element));
      }
      from += PAGE;
    } while (page.size() == PAGE);
    to.endKey();
  }

  private void scan(String command, Page page) throws IOException {
    String cursor = "0";
    do {
      List<?> reply = list(ask(command, name, cursor, "COUNT", PAGE));
      cursor = text(reply.getFirst());
      page.accept(list(reply.getLast()));
    } while (!cursor.equals("0"));
    to.endKey();
  }

  private void readSet() throws IOException {
    to.beginSet(key, UNKNOWN_COUNT);
    scan(
        "SSCAN",
        members -> {
          for (Object member : members) {
            to.member(bytes(member));
          }
        });
  }

  private void readSortedSet() throws IOException {
    to.beginSortedSet(key, UNKNOWN_COUNT);
    scan(
        "ZSCAN",
        pairs -> {
          for (int i = 0; i < pairs.size(); i += 2) {
            String score = text(pairs.get(i + 1)).replace("inf", "Infinity");
            to.scoredMember(bytes(pairs.get(i)), Double.parseDouble(score));
          }
        });
  }

  private void readHash() throws IOException {
    to.beginHash(key, UNKNOWN_COUNT, true);
    scan(
        "HSCAN",
        pairs -> {
          List<?> times = pairs.isEmpty() ? List.of() : fieldTimes(pairs);
          for (int i = 0; i < pairs.size(); i += 2) {
            long time = times.isEmpty() ? RdbKey.NO_EXPIRY : number(times.get(i / 2), 0);
            // A smaller number stands for a field that is gone.
            if (time >= RdbKey.NO_EXPIRY) {
              to.field(bytes(pairs.get(i)), bytes(pairs.get(i + 1)), time);
            }
          }
        });
  }

  /** Returns nothing if the server has no TTLs of fields. */
  private List<?> fieldTimes(List<?> pairs) throws IOException {
    List<Object> words = new ArrayList<>(List.of("HPEXPIRETIME", name, "FIELDS", pairs.size() / 2));
    for (int i = 0; i < pairs.size(); i += 2) {
      words.add(bytes(pairs.get(i)));
    }
    Object reply = connection.offer(words.toArray());
    if (reply instanceof ErrorReply error && error.code().equals("NOPERM")) {
      connection.require("HPEXPIRETIME", error);
    }
    return list(reply);
  }

  private void readStream() throws IOException {
    Map<String, Object> info = Replies.fields(ask("XINFO", "STREAM", name));
    StreamId last = id(info.get("last-generated-id"));
    to.beginStream(key, UNKNOWN_COUNT);
    StreamId first = StreamId.ZERO;
    long length = 0;
    for (String from = "-"; from != null; ) {
      List<?> page = list(ask("XRANGE", name, from, last, "COUNT", PAGE));
      for (Object entry : page) {
        StreamId id = id(list(entry).getFirst());
        first = length++ == 0 ? id : first;
        byte[][] fields =
            list(list(entry).getLast()).stream().map(PagedValue::bytes).toArray(byte[][]::new);
        to.streamEntry(id.ms(), id.sequence(), fields);
      }
      from = after(page);
    }
    long added = Math.max(length, number(info.get("entries-added"), 0));
    to.streamState(
        new StreamState(length, last, first, id(info.get("max-deleted-entry-id")), added));
    for (Object each : list(ask("XINFO", "GROUPS", name))) {
      Map<String, Object> group = Replies.fields(each);
      long read = number(group.get("entries-read"), StreamState.UNKNOWN_ENTRIES_READ);
      byte[] groupName = bytes(group.get("name"));
      to.group(groupName, id(group.get("last-delivered-id")), Math.min(read, added));
      readConsumers(groupName);
    }
    to.endKey();
  }

  private void readConsumers(byte[] group) throws IOException {
    Map<String, List<List<?>>> pending = new LinkedHashMap<>();
    for (Object consumer : list(ask("XINFO", "CONSUMERS", name, group))) {
      pending.put(text(Replies.fields(consumer).get("name")), new ArrayList<>());
    }
    // One pass over the group lists each entry once, also while consumers claim entries.
    for (String from = "-"; from != null; ) {
      List<?> page = list(ask("XPENDING", name, group, from, "+", PAGE));
      for (Object entry : page) {
        pending.computeIfAbsent(text(list(entry).get(1)), _ -> new ArrayList<>()).add(list(entry));
      }
      from = after(page);
    }
    long nowMs = System.currentTimeMillis();
    for (Map.Entry<String, List<List<?>>> consumer : pending.entrySet()) {
      to.consumer(consumer.getKey().getBytes(StandardCharsets.ISO_8859_1), nowMs, nowMs);
      for (List<?> entry : consumer.getValue()) {
        StreamId id = id(entry.getFirst());
        to.pending(
            id.ms(), id.sequence(), nowMs - number(entry.get(2), 0), number(entry.get(3), 1));
      }
    }
  }

  /** The start of the next page of entries, or null after the last page. */
  private static @Nullable String after(List<?> page) {
    return page.size() < PAGE ? null : "(" + text(list(page.getLast()).getFirst());
  }

  private static long number(@Nullable Object reply, long otherwise) {
    return reply instanceof Long number ? number : otherwise;
  }

  private static StreamId id(@Nullable Object reply) {
    if (reply == null) {
      return StreamId.ZERO;
    }
    String[] parts = text(reply).split("-", 2);
    return new StreamId(Long.parseUnsignedLong(parts[0]), Long.parseUnsignedLong(parts[1]));
  }
}
