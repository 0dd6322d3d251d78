package io.engramdb.node.commands;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientDirectory;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.security.UserRegistry;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which connections CLIENT LIST and the long form of CLIENT KILL mean: all conditions must hold.
 * The conditions are Valkey's, and the errors those of Redis where it has the condition.
 */
final class ClientFilter {

  private static final long MS_PER_SECOND = 1000;
  private static final String NOT = "NOT-";

  /** Valkey's flags, of which {@link ClientLine} shows a part. */
  private static final String FLAGS = "AbBcdeEiIMNOPrRStTuUx";

  private static final CommandError BAD_ID_IN_LIST = CommandError.err("Invalid client ID");

  private final ExecutionContext context;
  private final Args args;
  private final UserRegistry users;
  private final boolean kills;

  /** By keyword, because a repeated one replaces its earlier value. */
  private final Map<String, Predicate<ConnectedClient>> conditions = new HashMap<>();

  /** The values of ID, in the order of the request. */
  private long @Nullable [] ids;

  /** The value of USER. */
  private @Nullable String onlyUser;

  private boolean skipsAsker;

  /** The next word to read. */
  private int word = 2;

  private ClientFilter(ExecutionContext context, Args args, UserRegistry users, boolean kills) {
    this.context = context;
    this.args = args;
    this.users = users;
    this.kills = kills;
    skipsAsker = kills;
    while (word < args.count()) {
      readCondition();
    }
  }

  static ClientFilter ofList(ExecutionContext context, Args args, UserRegistry users) {
    return new ClientFilter(context, args, users, false);
  }

  static ClientFilter ofKill(ExecutionContext context, Args args, UserRegistry users) {
    ClientFilter filter = new ClientFilter(context, args, users, true);
    if (filter.onlyUser != null) {
      users.connectionsKilled(filter.onlyUser);
    }
    return filter;
  }

  private void readCondition() {
    String keyword = args.briefToZero(word++).toUpperCase(Locale.ROOT);
    if (word == args.count()) {
      throw CommandError.SYNTAX;
    }
    switch (keyword) {
      case "SKIPME" -> {
        skipsAsker = args.is(word, "YES");
        if (!skipsAsker && !args.is(word, "NO")) {
          throw CommandError.SYNTAX;
        }
      }
      case "MAXAGE" -> {
        long latest = context.nowMs() / MS_PER_SECOND - seconds("maxage");
        conditions.put(keyword, client -> client.state().createdMs / MS_PER_SECOND <= latest);
      }
      case "IDLE" -> {
        requireWholeState(keyword);
        long least = seconds("idle");
        long nowMs = context.nowMs();
        conditions.put(
            keyword, client -> (nowMs - client.state().lastCommandMs) / MS_PER_SECOND >= least);
      }
      default -> conditions.put(keyword, negatable(keyword));
    }
    word++;
  }

  private Predicate<ConnectedClient> negatable(String keyword) {
    boolean negated = keyword.startsWith(NOT);
    Predicate<ConnectedClient> condition =
        switch (negated ? keyword.substring(NOT.length()) : keyword) {
          case "ID" -> ids(negated);
          case "TYPE" -> is(ConnectedClient::kind, kind(args.textToZero(word)));
          case "ADDR" -> is(client -> client.state().address, args.text(word));
          case "LADDR" -> is(client -> client.state().localAddress, args.text(word));
          case "IP" -> is(client -> host(client.state().address), args.text(word));
          case "USER" -> is(client -> client.state().user, user(negated));
          case "DB" -> is(client -> client.state().database, database());
          case "NAME" -> isNamed(client -> client.state().name);
          case "LIB-NAME" -> isNamed(client -> client.state().libraryName);
          case "LIB-VER" -> isNamed(client -> client.state().libraryVersion);
          case "CAPA" ->
              hasLetters("capa", "r", client -> client.state().followsRedirects ? "r" : "");
          case "FLAGS" -> {
            requireWholeState(keyword);
            yield hasLetters("flags", FLAGS, ClientLine::flags);
          }
          // The endpoint sends this to each shard: the flags of its sessions there.
          case "ENDPOINT-FLAGS" ->
              hasLetters("flags", FLAGS, ClientLine::flags)
                  .and(client -> client.state().viaEndpoint);
          default -> throw CommandError.SYNTAX;
        };
    return negated ? condition.negate() : condition;
  }

  /** A client of the endpoint may be busy or blocked on a shard that this one does not see. */
  private void requireWholeState(String keyword) {
    if (context.client().viaEndpoint && context.seesOneShard()) {
      throw CommandError.err(
          "the filter " + keyword + " is not available on the endpoint of several shards");
    }
  }

  private static Predicate<ConnectedClient> is(
      Function<ConnectedClient, @Nullable Object> property, Object wanted) {
    return client -> wanted.equals(property.apply(client));
  }

  /** An empty name means that there is none, and matches nothing. */
  private Predicate<ConnectedClient> isNamed(Function<ConnectedClient, Bytes> name) {
    Bytes wanted = args.bytes(word);
    return client -> wanted.length() > 0 && wanted.equals(name.apply(client));
  }

  private Predicate<ConnectedClient> hasLetters(
      String field, String known, Function<ConnectedClient, String> letters) {
    int[] wanted = args.text(word).chars().distinct().toArray();
    if (!containsAll(known, wanted)) {
      throw CommandError.err(
          "Unknown " + field + " found in the provided filter: " + args.briefToZero(word));
    }
    return client -> containsAll(letters.apply(client), wanted);
  }

  private static boolean containsAll(String text, int[] letters) {
    return Arrays.stream(letters).allMatch(letter -> text.indexOf(letter) >= 0);
  }

  /** Reads all the numbers that follow, and stops at the last one. */
  private Predicate<ConnectedClient> ids(boolean negated) {
    int first = word;
    while (word + 1 < args.count()
        && Numbers.isLong(args.array(), args.offset(word + 1), args.length(word + 1))) {
      word++;
    }
    long[] given = new long[word + 1 - first];
    Arrays.setAll(given, i -> id(first + i));
    if (!negated) {
      ids = given;
    }
    long[] sorted = given.clone();
    Arrays.sort(sorted);
    return client -> Arrays.binarySearch(sorted, client.state().id) >= 0;
  }

  private long id(int at) {
    if (!kills) {
      return args.longAt(at, BAD_ID_IN_LIST);
    }
    long id = args.longOr(at, 0);
    if (id < 1) {
      throw CommandError.err("client-id should be greater than 0");
    }
    return id;
  }

  private String user(boolean negated) {
    String name = args.text(word);
    if (users.find(name) == null) {
      throw CommandError.err("No such user '" + name + "'");
    }
    onlyUser = negated ? onlyUser : name;
    return name;
  }

  private int database() {
    long index = args.longAt(word, CommandError.err("DB is not an integer or out of range"));
    int last = context.keyspaces().count() - 1;
    if (index < 0 || index > last) {
      throw CommandError.err("DB number should be between 0 and " + last);
    }
    return (int) index;
  }

  private long seconds(String name) {
    long seconds = args.longAt(word, CommandError.err(name + " is not an integer or out of range"));
    if (seconds < 1) {
      throw CommandError.err(name + " should be greater than 0");
    }
    return seconds;
  }

  /** The address without its port, and without the brackets of IPv6. */
  private static String host(String address) {
    String host = address.substring(0, Math.max(0, address.lastIndexOf(':')));
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }

  /** The kind of that name. */
  private static ConnectedClient.Kind kind(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "normal" -> ConnectedClient.Kind.NORMAL;
      case "slave", "replica" -> ConnectedClient.Kind.REPLICA;
      case "pubsub" -> ConnectedClient.Kind.PUBSUB;
      case "master", "primary" -> ConnectedClient.Kind.MASTER;
      default -> throw CommandError.err("Unknown client type '" + name + "'");
    };
  }

  boolean accepts(ConnectedClient client) {
    if (skipsAsker && client.state() == context.client()) {
      return false;
    }
    for (Predicate<ConnectedClient> condition : conditions.values()) {
      if (!condition.test(client)) {
        return false;
      }
    }
    return true;
  }

  /** Visits the accepted connections, in the order of the ids if the request names any. */
  void forEach(ClientDirectory clients, Consumer<ConnectedClient> visitor) {
    if (ids == null) {
      clients.clients().stream().filter(this::accepts).forEach(visitor);
      return;
    }
    for (long id : ids) {
      ConnectedClient client = clients.find(id);
      if (client != null && accepts(client)) {
        visitor.accept(client);
      }
    }
  }
}
