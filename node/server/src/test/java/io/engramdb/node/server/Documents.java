package io.engramdb.node.server;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Helps tests to use JSON documents on real members. */
@NullMarked
final class Documents {
  private Documents() {}

  /** Starts a lone server without cluster mode that allows DEBUG. */
  static LoneNode start(Path directory, String... more) throws Exception {
    Stream<String> usual = Stream.of("--cluster-enabled", "no", "--enable-debug-command", "yes");
    return new LoneNode(directory, Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
  }

  /** Sets an array of that many zeros, which may be too long for an inline command. */
  static void setZeros(RespSocket client, String key, int count) throws IOException {
    assertEquals("+OK|", ask(client, "JSON.SET", key, "$", zeros(count)));
  }

  static String zeros(int count) {
    return "[" + "0,".repeat(count - 1) + "0]";
  }

  static String ask(RespSocket client, String... words) throws IOException {
    client.send(
        Stream.of(words)
            .map(word -> "$" + word.length() + "\r\n" + word + "\r\n")
            .collect(joining("", "*" + words.length + "\r\n", "")));
    return client.reply();
  }

  /** Bulk strings in the notation of {@link RespSocket#reply}. */
  static String bulks(String... texts) {
    return Stream.of(texts).map(text -> "$" + text.length() + "|" + text + "|").collect(joining());
  }
}
