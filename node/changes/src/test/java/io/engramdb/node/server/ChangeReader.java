package io.engramdb.node.server;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.ChangeCursor;
import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.replication.RespClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A consumer of CHANGES that checks that no id repeats. Text is ISO 8859-1. */
@NullMarked
final class ChangeReader implements AutoCloseable {
  private static final int TIMEOUT_MS = 40_000;

  record Event(
      String id,
      String batch,
      long timeMs,
      long database,
      String cause,
      List<String> keys,
      List<String> command,
      @Nullable String slots,
      @Nullable Long slot) {
    /** The command in lower case, after its cause unless that is a client. */
    @Override
    public String toString() {
      String line = String.join(" ", command).toLowerCase(Locale.ROOT);
      return (cause.equals("client") ? "" : cause + ": ")
          + line
          + (slots == null ? "" : " in " + slots)
          + (slot == null ? "" : " at " + slot);
    }
  }

  String cursor = "";
  private final Set<String> ids = new HashSet<>();
  private RespClient client;

  ChangeReader(int port) throws IOException {
    client = connect(port);
  }

  static RespClient connect(int port) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(TIMEOUT_MS);
    socket.setTcpNoDelay(true);
    return RespClient.over(socket);
  }

  RespClient client() {
    return client;
  }

  void moveTo(int port) throws IOException {
    client.close();
    client = connect(port);
  }

  /** Waits until the command is available. */
  ChangeReader start(String arguments) throws Exception {
    Eventually.holds(
        "CHANGES START succeeds",
        () -> {
          try {
            cursor = text(client.ask(("CHANGES START " + arguments).split(" ")));
            return true;
          } catch (RespClient.ErrorReply e) {
            rethrowUnlessPassing(e);
            return false;
          }
        });
    return this;
  }

  private static void rethrowUnlessPassing(RespClient.ErrorReply error) throws IOException {
    if (!error.toString().matches(".*(TRYAGAIN|LOADING|CLUSTERDOWN|needs feature version).*")) {
      throw error;
    }
  }

  /** Reads without advancing. */
  List<Event> peek(String options) throws IOException {
    return events(ask(options));
  }

  List<Event> read(String options) throws IOException {
    List<?> reply = ask(options);
    cursor = text(reply.getFirst());
    List<Event> events = events(reply);
    events.forEach(event -> assertTrue(ids.add(event.id()), () -> "repeated: " + event));
    return events;
  }

  /** One reply, as lines. */
  List<String> lines() throws IOException {
    return read("").stream().map(Event::toString).toList();
  }

  /** Reads to the end, through passing trouble. */
  List<Event> drain(String options) throws Exception {
    List<Event> all = new ArrayList<>();
    Eventually.holds(
        "the reader reaches the end",
        () -> {
          try {
            do {
              all.addAll(read(options));
            } while (ChangeCursor.parse(cursor).isBehind());
            return true;
          } catch (RespClient.ErrorReply e) {
            rethrowUnlessPassing(e);
            return false;
          }
        });
    return all;
  }

  String error() {
    return String.valueOf(assertThrows(RespClient.ErrorReply.class, () -> ask("")).getMessage());
  }

  private List<?> ask(String options) throws IOException {
    return list(client.ask(("CHANGES READ " + cursor + " " + options).strip().split(" ")));
  }

  private static List<Event> events(List<?> reply) {
    List<Event> events = new ArrayList<>();
    for (Object each : list(reply.get(1))) {
      List<?> fields = list(each);
      events.add(
          new Event(
              text(fields.get(1)),
              text(fields.get(3)),
              (Long) fields.get(5),
              (Long) fields.get(7),
              text(fields.get(9)),
              texts(fields.get(11)),
              texts(fields.get(13)),
              optionalField(fields, "slots") instanceof byte[] slots ? text(slots) : null,
              (Long) optionalField(fields, "slot")));
    }
    return events;
  }

  private static @Nullable Object optionalField(List<?> fields, String name) {
    for (int i = 0; i < fields.size(); i += 2) {
      if (text(fields.get(i)).equals(name)) {
        return fields.get(i + 1);
      }
    }
    return null;
  }

  /** Applies events to another server, as the manual describes. */
  static void replay(List<Event> events, RespClient copy) throws IOException {
    for (Event event : events) {
      copy.call("SELECT", Long.toString(event.database()));
      SlotSet slots = event.slots() == null ? SlotSet.ALL : SlotSet.parse(event.slots());
      if (slots.equals(SlotSet.ALL)) {
        send(copy, event.command());
        continue;
      }
      for (String key : texts(copy.ask("KEYS", "*"))) {
        if (slots.contains(CommandKeys.slotOf(key.getBytes(StandardCharsets.ISO_8859_1)))) {
          send(copy, List.of("DEL", key));
        }
      }
    }
    copy.call("SELECT", "0");
  }

  /** Every key of the selected database with its expiry time and its whole value. */
  static Map<String, String> dump(RespClient server) throws IOException {
    Map<String, String> data = new TreeMap<>();
    for (String key : texts(server.ask("KEYS", "*"))) {
      String value =
          switch (text(send(server, List.of("TYPE", key)))) {
            case "list" -> text(send(server, List.of("LRANGE", key, "0", "-1")));
            case "zset" -> text(send(server, List.of("ZRANGE", key, "0", "-1", "WITHSCORES")));
            case "set" -> new TreeSet<>(texts(send(server, List.of("SMEMBERS", key)))).toString();
            case "hash" -> new TreeSet<>(texts(send(server, List.of("HGETALL", key)))).toString();
            case "stream" -> stream(server, key);
            default -> text(send(server, List.of("GET", key)));
          };
      data.put(key, text(send(server, List.of("PEXPIRETIME", key))) + " " + value);
    }
    return data;
  }

  /** Redis does not replicate when consumers were seen, and the node layout may differ. */
  private static String stream(RespClient server, String key) throws IOException {
    return text(send(server, List.of("XINFO", "STREAM", key, "FULL", "COUNT", "0")))
        .replaceAll("(radix-tree-\\w+|seen-time|active-time), -?\\d+", "");
  }

  static @Nullable Object send(RespClient server, List<String> words) throws IOException {
    server.send(
        words.stream().map(w -> w.getBytes(StandardCharsets.ISO_8859_1)).toArray(byte[][]::new));
    server.flush();
    Object reply = server.receive();
    if (reply instanceof RespClient.ErrorReply error) {
      throw new IOException(words.getFirst() + " failed", error);
    }
    return reply;
  }

  /** Runs commands that are separated by "; ". */
  static void run(RespClient server, String commands) throws IOException {
    for (String command : commands.split("; ", -1)) {
      send(server, List.of(command.split(" ")));
    }
  }

  private static List<?> list(@Nullable Object reply) {
    return (List<?>) requireNonNull(reply);
  }

  private static List<String> texts(@Nullable Object reply) {
    return list(reply).stream().map(ChangeReader::text).toList();
  }

  private static String text(@Nullable Object reply) {
    return switch (reply) {
      case null -> "null";
      case byte[] bytes -> new String(bytes, StandardCharsets.ISO_8859_1);
      case List<?> list -> texts(list).toString();
      default -> reply.toString();
    };
  }

  @Override
  public void close() throws IOException {
    client.close();
  }
}
