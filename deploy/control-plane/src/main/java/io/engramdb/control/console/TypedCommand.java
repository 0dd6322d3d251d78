package io.engramdb.control.console;

import static io.engramdb.control.api.ApiException.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.command.Args;
import io.engramdb.node.resp.InlineWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One line of the command line. The lists here name what a request with one reply on a short-lived
 * connection cannot do. They grant and deny no rights; the nodes do that.
 */
record TypedCommand(List<byte[]> words) {
  private static final int MAX_COMMANDS = 1000;

  private static final Set<String> STREAMS =
      Set.of(
          "subscribe",
          "psubscribe",
          "ssubscribe",
          "unsubscribe",
          "punsubscribe",
          "sunsubscribe",
          "monitor",
          "sync",
          "psync",
          "replconf");
  private static final Set<String> CONNECTION_SETUP =
      Set.of("auth", "hello", "reset", "quit", "client reply", "client tracking");
  private static final Set<String> CONNECTION_STATE =
      Set.of(
          "select",
          "watch",
          "readonly",
          "readwrite",
          "asking",
          "client setname",
          "client setinfo",
          "client capa",
          "client durability",
          "client hold-expiry",
          "client no-touch",
          "client no-evict");

  /** Refuses the whole text if one of its lines cannot run. */
  static List<TypedCommand> parse(String text) {
    List<TypedCommand> commands = new ArrayList<>();
    boolean inTransaction = false;
    for (String line : text.lines().toList()) {
      TypedCommand command = new TypedCommand(split(line, "Command " + (commands.size() + 1)));
      if (!command.words.isEmpty()) {
        command.requireOneReply();
        commands.add(command);
        require(commands.size() <= MAX_COMMANDS, "Send at most " + MAX_COMMANDS + " commands.");
        inTransaction = command.leavesTransactionOpen(inTransaction);
      }
    }
    require(!commands.isEmpty(), "Type a command.");
    require(
        !inTransaction,
        "Send MULTI, its commands and EXEC together, one on each line. Nothing was run.");
    return commands;
  }

  /** Splits a text by the quoting rules of redis-cli. */
  static List<byte[]> split(String text, String subject) {
    require(text.indexOf(0) < 0, subject + " has a NUL character. Write it as \"\\x00\".");
    byte[] bytes = text.getBytes(UTF_8);
    Args args = new Args();
    args.reset(bytes);
    require(
        InlineWords.split(bytes, 0, bytes.length, args),
        subject + " has a quote that is not closed, or is not followed by a space.");
    return IntStream.range(0, args.count()).mapToObj(args::copy).toList();
  }

  private void requireOneReply() {
    String name = word(0).toUpperCase(Locale.ROOT);
    require(
        !isIn(STREAMS),
        name + " belongs to a stream of messages, which the console cannot show. Use redis-cli.");
    require(
        !isIn(CONNECTION_SETUP),
        "The console manages its connection itself, and is logged in. Use redis-cli for this "
            + name
            + " command.");
  }

  private boolean leavesTransactionOpen(boolean wasOpen) {
    return switch (word(0)) {
      case "multi" -> true;
      case "exec", "discard" -> false;
      default -> wasOpen;
    };
  }

  /** Returns what the user should know about the command's effect. */
  @Nullable String note() {
    return isIn(CONNECTION_STATE) ? "This applies only to the lines sent together with it." : null;
  }

  private boolean isIn(Set<String> names) {
    return names.contains(word(0)) || names.contains(word(0) + " " + word(1));
  }

  /** Returns a word in lower case, or an empty text. */
  String word(int index) {
    return index < words.size() ? new String(words.get(index), UTF_8).toLowerCase(Locale.ROOT) : "";
  }
}
