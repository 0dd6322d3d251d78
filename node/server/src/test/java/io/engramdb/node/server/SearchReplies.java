package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Sends binary requests, and picks values out of the replies of a {@link RespSocket}. */
@NullMarked
final class SearchReplies {
  private SearchReplies() {}

  static List<Bytes> words(Object... words) {
    return Arrays.stream(words).map(word -> Bytes.utf8(word.toString())).toList();
  }

  static String encode(List<Bytes> words) {
    StringBuilder request = new StringBuilder("*" + words.size() + "\r\n");
    for (Bytes word : words) {
      request.append('$').append(word.length()).append("\r\n");
      request.append(new String(word.array(), StandardCharsets.ISO_8859_1)).append("\r\n");
    }
    return request.toString();
  }

  static String ask(RespSocket client, List<Bytes> words) throws IOException {
    client.send(encode(words));
    return client.reply();
  }

  /** Leaves out lengths, and shows the start of each array as a bracket. */
  static String brief(String reply) {
    return reply
        .replaceAll("\\$-1\\|", "nil|")
        .replaceAll("\\$\\d+\\|", "")
        .replaceAll("[*~]\\d+\\|", "[|")
        .replace('|', ' ')
        .strip();
  }

  /** The number in the first group of a pattern. */
  static long number(String reply, String pattern) {
    Matcher found = Pattern.compile(pattern).matcher(reply);
    assertTrue(found.find(), () -> pattern + " is not in " + reply);
    return Long.parseLong(found.group(1));
  }

  static long total(String searchReply) {
    return number(searchReply, "^\\*\\d+\\|:(\\d+)\\|");
  }

  static long documents(String infoReply) {
    return number(infoReply, "num_docs\\|:(\\d+)");
  }

  static long cursor(String pageReply) {
    return number(pageReply, "\\|:(\\d+)\\|$");
  }

  /** All bulk strings, which must not contain a bar. */
  static List<String> strings(String reply) {
    return Pattern.compile("\\$\\d+\\|([^|]*)\\|")
        .matcher(reply)
        .results()
        .map(found -> found.group(1))
        .toList();
  }
}
