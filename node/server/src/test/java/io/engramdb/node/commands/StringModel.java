package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.Xxh3;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Strings as plain arrays. Draws commands near chunk boundaries, and predicts their replies. */
final class StringModel {
  static final List<String> KEYS = List.of("a", "b", "c");

  private static final byte[] EMPTY = {};
  private static final String OK = "+OK\r\n";

  record Step(List<String> request, String reply) {}

  /** Its arrays are replaced and never changed. */
  Map<String, byte[]> values = new TreeMap<>();

  private final RandomGenerator random;

  StringModel(RandomGenerator random) {
    this.random = random;
  }

  static String bulk(byte[] value) {
    return value == null ? "$-1\r\n" : "$" + value.length + "\r\n" + text(value) + "\r\n";
  }

  private static String integer(long value) {
    return ":" + value + "\r\n";
  }

  private static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  private static Step step(String reply, Object... words) {
    return new Step(
        Stream.of(words).map(word -> word instanceof byte[] b ? text(b) : "" + word).toList(),
        reply);
  }

  private String key() {
    return KEYS.get(random.nextInt(KEYS.size()));
  }

  private byte[] valueOf(String key) {
    return values.getOrDefault(key, EMPTY);
  }

  /** Mostly within a few bytes of a boundary; sometimes beyond a reply's page or a log record. */
  private int position() {
    int chunks = random.nextInt(12) == 0 ? random.nextInt(80) : random.nextInt(5);
    int spread = random.nextInt(4) == 0 ? ChunkedBytes.CHUNK_BYTES : 3;
    return Math.max(0, chunks * ChunkedBytes.CHUNK_BYTES + random.nextInt(-spread, spread));
  }

  private long bitPosition() {
    return 8L * position() + random.nextInt(8);
  }

  /** Random bytes, or a run of equal bits in which BITPOS has to search. */
  private byte[] content(int length) {
    byte[] bytes = new byte[length];
    if (random.nextBoolean()) {
      random.nextBytes(bytes);
    } else if (length > 0) {
      Arrays.fill(bytes, (byte) -random.nextInt(2));
      bytes[Math.min(length - 1, position())] ^= (byte) (1 << random.nextInt(8));
    }
    return bytes;
  }

  private byte[] piece() {
    return content(random.nextBoolean() ? random.nextInt(1, 20) : 1 + position());
  }

  Step next() {
    String key = key();
    byte[] old = values.get(key);
    return switch (random.nextInt(22)) {
      case 0 -> step(bulk(old), "GET", key);
      case 1 -> step(integer(valueOf(key).length), "STRLEN", key);
      case 2 -> getRange(key);
      case 3 -> step(bulk(old == null ? null : digest(old)), "DIGEST", key);
      case 4 -> step(OK, "SET", key, set(key, position()));
      case 5 -> step(OK, "SET", key, set(key, valueOf(key).length), "KEEPTTL");
      case 6 -> step(bulk(old), "GETSET", key, set(key, position()));
      case 7 -> step(OK, "MSET", key, set(key, position()), "c", set("c", position()));
      case 8 -> setIfEqual(key);
      case 9 -> step(bulk(values.remove(key)), "GETDEL", key);
      case 10, 11 -> append(key);
      case 12, 13 -> setRange(key);
      case 14 -> setBit(key);
      case 15 -> getBit(key);
      case 16 -> bitCount(key);
      case 17 -> bitPos(key);
      case 18 -> bitField(key);
      case 19 -> bitOp(key);
      case 20 -> copy(key);
      default -> step(OK, "SETEX", key, 1_000_000, set(key, position()));
    };
  }

  private static byte[] digest(byte[] value) {
    return HexFormat.of().toHexDigits(Xxh3.hash64(value, value.length)).getBytes(ISO_8859_1);
  }

  private byte[] set(String key, int length) {
    values.put(key, content(length));
    return values.get(key);
  }

  private Step setIfEqual(String key) {
    byte[] expected = valueOf(key).clone();
    if (expected.length > 0 && random.nextBoolean()) {
      expected[Math.min(expected.length - 1, position())]++;
    }
    return Arrays.equals(expected, values.get(key))
        ? step(OK, "SET", key, set(key, position()), "IFEQ", expected)
        : step(bulk(null), "SET", key, content(position()), "IFEQ", expected);
  }

  private Step getRange(String key) {
    byte[] value = valueOf(key);
    int first = position();
    int last = first + position();
    int end = Math.min(value.length, last + 1);
    byte[] range = first < end ? Arrays.copyOfRange(value, first, end) : EMPTY;
    return step(bulk(range), "GETRANGE", key, first, last);
  }

  private byte[] grown(String key, int length) {
    values.put(key, Arrays.copyOf(valueOf(key), Math.max(length, valueOf(key).length)));
    return values.get(key);
  }

  private String write(String key, int at, byte[] piece) {
    System.arraycopy(piece, 0, grown(key, at + piece.length), at, piece.length);
    return integer(valueOf(key).length);
  }

  private Step append(String key) {
    byte[] piece = piece();
    return step(write(key, valueOf(key).length, piece), "APPEND", key, piece);
  }

  private Step setRange(String key) {
    int at = position();
    byte[] piece = piece();
    return step(write(key, at, piece), "SETRANGE", key, at, piece);
  }

  private static int bit(byte[] value, long bit) {
    return bit >> 3 < value.length ? (value[(int) (bit >> 3)] >> (7 - (bit & 7))) & 1 : 0;
  }

  /** Returns the field's old content. */
  private long putBits(String key, long first, int bits, long number) {
    byte[] value = grown(key, (int) ((first + bits + 7) >> 3));
    long old = 0;
    for (long at = first; at < first + bits; at++) {
      old = (old << 1) | bit(value, at);
      long flip = bit(value, at) ^ ((number >> (first + bits - 1 - at)) & 1);
      value[(int) (at >> 3)] ^= (byte) (flip << (7 - (at & 7)));
    }
    return old;
  }

  private Step setBit(String key) {
    long at = bitPosition();
    int bit = random.nextInt(2);
    return step(integer(putBits(key, at, 1, bit)), "SETBIT", key, at, bit);
  }

  private Step getBit(String key) {
    long at = bitPosition();
    return step(integer(bit(valueOf(key), at)), "GETBIT", key, at);
  }

  private Step bitField(String key) {
    long at = bitPosition();
    int bits = random.nextInt(1, 63);
    long number = random.nextLong(1L << bits);
    String reply = "*2\r\n" + integer(putBits(key, at, bits, number)) + integer(number);
    return step(reply, "BITFIELD", key, "SET", "u" + bits, at, number, "GET", "u" + bits, at);
  }

  private Step bitCount(String key) {
    byte[] value = valueOf(key);
    long first = bitPosition();
    long last = first + bitPosition();
    long ones = 0;
    for (long at = first; at <= last && at < 8L * value.length; at++) {
      ones += bit(value, at);
    }
    return step(integer(ones), "BITCOUNT", key, first, last, "BIT");
  }

  private Step bitPos(String key) {
    byte[] value = valueOf(key);
    int wanted = values.containsKey(key) ? random.nextInt(2) : 1;
    long first = bitPosition();
    long last = first + bitPosition();
    long found = -1;
    for (long at = first; at <= last && at < 8L * value.length && found < 0; at++) {
      found = bit(value, at) == wanted ? at : -1;
    }
    return step(integer(found), "BITPOS", key, wanted, first, last, "BIT");
  }

  private Step bitOp(String target) {
    String operation =
        List.of("AND", "OR", "XOR", "NOT", "DIFF", "DIFF1", "ANDOR", "ONE").get(random.nextInt(8));
    List<String> sources = operation.equals("NOT") ? List.of(key()) : List.of(key(), key());
    int length = sources.stream().mapToInt(key -> valueOf(key).length).max().orElseThrow();
    byte[] x = Arrays.copyOf(valueOf(sources.getFirst()), length);
    byte[] y = Arrays.copyOf(valueOf(sources.getLast()), length);
    for (int i = 0; i < length; i++) {
      x[i] = (byte) combine(operation, x[i], y[i]);
    }
    values.compute(target, (_, _) -> length == 0 ? null : x);
    List<String> words = new ArrayList<>(List.of("BITOP", operation, target));
    words.addAll(sources);
    return new Step(words, integer(length));
  }

  private static int combine(String operation, int x, int y) {
    return switch (operation) {
      case "AND", "ANDOR" -> x & y;
      case "OR" -> x | y;
      case "XOR", "ONE" -> x ^ y;
      case "DIFF" -> x & ~y;
      case "DIFF1" -> y & ~x;
      default -> ~x;
    };
  }

  private Step copy(String source) {
    String target = KEYS.get((KEYS.indexOf(source) + 1) % KEYS.size());
    if (!values.containsKey(source)) {
      return step(integer(0), "COPY", source, target, "REPLACE");
    }
    boolean moves = random.nextBoolean();
    values.put(target, moves ? values.remove(source) : values.get(source));
    return moves
        ? step(OK, "RENAME", source, target)
        : step(integer(1), "COPY", source, target, "REPLACE");
  }
}
