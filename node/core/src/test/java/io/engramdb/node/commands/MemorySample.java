package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A line of {@code memory/samples.txt}: requests with placeholders, which a {@link Scale} fills in.
 *
 * <ul>
 *   <li>A part in brackets repeats for each element, with its number for {@code #}. {@code e1} is
 *       the first element, {@code $n} their count, {@code $h} half of it, {@code $w} their length.
 *   <li>{@code $v} is a value and {@code $z} one that compresses well; {@code $s} is their length,
 *       {@code $b} the same in bits, and {@code $t} its square root.
 *   <li>{@code @name} is a key with that {@linkplain #FIXTURES fixture}, {@code $r} the previous
 *       reply, {@code $l} a library that ends in a comment, and {@code $e} an empty argument.
 *   <li>{@code ~} is a space and {@code ^} a tilde. {@code CONNECT} changes to a new connection.
 * </ul>
 *
 * @param error the start of the expected error, after {@code =>}; empty if the command succeeds
 * @param garbageBytes after {@code | garbage}, in KB: small objects that the command drops at once
 *     when it runs with many elements. They count as allocated, but need no reservation.
 * @param dropsCopies whether the line ends in {@code | drops copies}: the command drops one copy of
 *     a large element before it makes the next, and so allocates more than it holds at once
 */
@NullMarked
record MemorySample(String template, String error, long garbageBytes, boolean dropsCopies) {
  private static final String STREAM = "[ XADD key #-1 f e# ; ] XGROUP CREATE key g 0";
  private static final String JSON_ELEMENT = "{\"n\":#,\"b\":true,\"s\":\"$v\",\"a\":[1,2,3]}";

  static final Map<String, String> FIXTURES =
      Map.of(
          "string", "SET key $v",
          "list", "RPUSH key [ e# ]",
          "set", "SADD key [ e# ]",
          "zset", "ZADD key [ # e# ]",
          "places", "GEOADD key [ 1.# 1.# e# ]",
          "hash", "HSET key [ e# e# ]",
          "expiring", "HSETEX key EX 9999 FIELDS $n [ e# e# ]",
          "json", "JSON.SET key $ [] ; JSON.ARRAPPEND key $ [ " + JSON_ELEMENT + " ]",
          "stream", STREAM,
          "busy", STREAM + " ; XREADGROUP GROUP g first STREAMS key >");

  private static final String LIBRARY =
      "#!lua name=l\nredis.register_function{function_name='f', flags={'no-writes'},"
          + " callback=function(keys, args) return args end} --";

  private static final String FILE = "memory/samples.txt";
  private static final Pattern LINE =
      Pattern.compile("(.*?)(?: => (\\S+))?(?: \\| garbage (\\d+))?( \\| drops copies)?");
  private static final Pattern SCALED = Pattern.compile("[@\\[$]| e[12]");
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$[a-z]");

  /** Sizes stay just below a power of two, so that no size of a collector region rounds them up. */
  record Scale(String name, List<String> elements, String value) {
    static final Scale SMALL = of("small", 2, 16, 16);
    static final Scale HUNDREDS = of("hundreds of elements", 300, 16, 16);
    static final Scale MANY_ELEMENTS = of("many elements", 8000, 100, 16);
    static final Scale LARGE_ELEMENTS = of("large elements", 2, (1 << 20) - 4096, (2 << 20) - 8192);

    private static Scale of(String name, int count, int elementBytes, int valueBytes) {
      Random random = new Random(count);
      List<String> elements =
          Stream.generate(() -> text(random, elementBytes)).limit(count).toList();
      return new Scale(name, elements, text(random, valueBytes));
    }

    private static String text(Random random, int length) {
      byte[] letters = new byte[length];
      random.nextBytes(letters);
      for (int i = 0; i < length; i++) {
        letters[i] = (byte) ('a' + (letters[i] & 0xff) % 26);
      }
      return new String(letters, ISO_8859_1);
    }

    /** The requests of a template; {@code @name} and {@code $r} remain. */
    List<List<String>> requests(String template) {
      List<List<String>> requests = new ArrayList<>(List.of(new ArrayList<>()));
      List<String> words = List.of(template.split(" ", -1));
      for (int at = 0; at < words.size(); at++) {
        if (!words.get(at).equals("[")) {
          add(words.get(at), 0, requests);
          continue;
        }
        int end = at + words.subList(at, words.size()).indexOf("]");
        for (int number = 1; number <= elements.size(); number++) {
          for (int i = at + 1; i < end; i++) {
            add(words.get(i), number, requests);
          }
        }
        at = end;
      }
      return requests;
    }

    private void add(String word, int number, List<List<String>> requests) {
      switch (word) {
        case ";" -> requests.add(new ArrayList<>());
        case "e#" -> requests.getLast().add(elements.get(number - 1));
        case "e1" -> requests.getLast().add(elements.get(0));
        case "e2" -> requests.getLast().add(elements.get(1));
        default -> {
          String text = word.replace("#", "" + number).replace('~', ' ').replace('^', '~');
          requests.getLast().add(text.contains("$") ? fill(text) : text);
        }
      }
    }

    private String fill(String word) {
      StringBuilder filled = new StringBuilder();
      int end = 0;
      for (Matcher found = PLACEHOLDER.matcher(word); found.find(); end = found.end()) {
        filled.append(word, end, found.start()).append(meaning(found.group()));
      }
      return filled.append(word, end, word.length()).toString();
    }

    private Object meaning(String placeholder) {
      return switch (placeholder) {
        case "$n" -> elements.size();
        case "$h" -> elements.size() / 2;
        case "$w" -> elements.getFirst().length();
        case "$v" -> value;
        case "$z" -> "z".repeat(value.length());
        case "$s" -> value.length();
        case "$b" -> value.length() * Byte.SIZE;
        case "$t" -> (int) Math.sqrt(value.length());
        case "$l" -> LIBRARY;
        case "$e" -> "";
        case "$r" -> placeholder;
        default -> throw new IllegalArgumentException(placeholder);
      };
    }
  }

  /** Whether the scale makes a difference. */
  boolean scales() {
    return SCALED.matcher(template).find();
  }

  /** The samples of all modules on the class path. */
  static List<MemorySample> all() {
    return MemorySample.class
        .getClassLoader()
        .resources(FILE)
        .flatMap(file -> read(file).stream())
        .toList();
  }

  /** The samples of the module under test, which is the first on the class path. */
  static List<MemorySample> ofThisModule() {
    return read(Objects.requireNonNull(MemorySample.class.getClassLoader().getResource(FILE)));
  }

  private static List<MemorySample> read(URL file) {
    try (InputStream in = file.openStream()) {
      return new String(in.readAllBytes(), ISO_8859_1)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .map(MemorySample::parse)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static MemorySample parse(String line) {
    Matcher parts = LINE.matcher(line);
    if (!parts.matches()) {
      throw new IllegalArgumentException(line);
    }
    return new MemorySample(
        parts.group(1),
        Objects.requireNonNullElse(parts.group(2), ""),
        Long.parseLong(Objects.requireNonNullElse(parts.group(3), "0")) << 10,
        parts.group(4) != null);
  }
}
