package io.engramdb.kafka;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntUnaryOperator;

/** Divides a large command on one key into smaller ones that have the same result in order. */
final class CommandSplitter {
  private static final Set<String> ZADD_OPTIONS = Set.of("NX", "XX", "GT", "LT", "CH");
  private static final int FIRST_CLAIMED_ID = 5;

  private final List<byte[]> command;
  private final long maxBytes;

  private CommandSplitter(List<byte[]> command, long maxBytes) {
    this.command = command;
    this.maxBytes = maxBytes;
  }

  /**
   * Returns no commands if there is no such division.
   *
   * @param maxBytes bounds the {@linkplain RecordLimit#sizeOf converted size} of each command
   */
  static List<List<byte[]>> split(List<byte[]> command, long maxBytes) {
    return new CommandSplitter(command, maxBytes).split();
  }

  private List<List<byte[]>> split() {
    return switch (word(0)) {
      case "SET", "SETNX", "GETSET", "MSET", "APPEND" -> string(2);
      case "SETRANGE" -> string(3);
      case "RPUSH", "LPUSH", "RPUSHX", "LPUSHX", "SADD", "SREM", "ZREM", "HDEL", "XDEL" ->
          elements(2, at -> 1);
      case "PFADD", "BF.MADD", "TDIGEST.ADD" -> elements(2, at -> 1);
      case "BF.INSERT", "CF.INSERT" -> elements(placeAfter("ITEMS"), at -> 1);
      case "ARINSERT", "ARDEL" -> elements(2, at -> 1);
      case "ARMSET", "ARDELRANGE" -> elements(2, at -> 2);
      case "XACK" -> elements(3, at -> 1);
      case "XCLAIM" -> claimedIds();
      case "HSET", "HMSET", "CMS.INCRBY" -> elements(2, at -> 2);
      case "ZADD" -> elements(firstScore(), at -> 2);
      case "HPEXPIREAT", "HPERSIST" -> countedFields(1);
      case "HSETEX" -> countedFields(2);
      // Late stream entries: each has its id, a number of words, and those words.
      case "EVAL" -> elements(4, at -> 2 + Integer.parseInt(word(at + 1)));
      default -> List.of();
    };
  }

  private String word(int place) {
    return Nodes.text(command.get(place)).toUpperCase(Locale.ROOT);
  }

  private int placeAfter(String option) {
    int place = 2;
    while (place < command.size() && !word(place).equals(option)) {
      place++;
    }
    return Math.min(place + 1, command.size());
  }

  private int firstScore() {
    int place = 2;
    while (ZADD_OPTIONS.contains(word(place))) {
      place++;
    }
    return place;
  }

  /** The command keeps its options and the start of the string, and APPEND adds the rest. */
  private List<List<byte[]>> string(int place) {
    byte[] value = command.get(place);
    List<byte[]> others = new ArrayList<>(command);
    others.remove(place);
    int length = RecordLimit.longestWord(maxBytes - RecordLimit.sizeOf(others));
    if (length < maxBytes / 4 || length < 1) {
      return new ArrayList<>();
    }
    List<List<byte[]>> pieces = new ArrayList<>();
    for (long from = 0; from < value.length; from += length) {
      byte[] bytes =
          Arrays.copyOfRange(value, (int) from, (int) Math.min(value.length, from + length));
      List<byte[]> piece = new ArrayList<>(command);
      piece.set(place, bytes);
      if (word(0).equals("SETRANGE")) {
        piece.set(2, Nodes.bytes(Long.toString(Long.parseLong(word(2)) + from)));
      } else if (from > 0) {
        piece = List.of(Nodes.bytes("APPEND"), command.get(1), bytes);
      }
      pieces.add(piece);
    }
    return pieces;
  }

  /** For commands that end in {@code FIELDS count field …}. */
  private List<List<byte[]>> countedFields(int wordsPerField) {
    int first = placeAfter("FIELDS") + 1;
    List<List<byte[]>> pieces = elements(first, at -> wordsPerField);
    for (List<byte[]> piece : pieces) {
      piece.set(first - 1, Nodes.bytes(Integer.toString((piece.size() - first) / wordsPerField)));
    }
    return pieces;
  }

  /** For {@code XCLAIM key group consumer idle id … option …}. Each piece repeats the options. */
  private List<List<byte[]>> claimedIds() {
    int end = FIRST_CLAIMED_ID;
    while (end < command.size() && Character.isDigit(command.get(end)[0])) {
      end++;
    }
    List<byte[]> options = command.subList(end, command.size());
    List<List<byte[]>> pieces =
        new CommandSplitter(command.subList(0, end), maxBytes - RecordLimit.sizeOf(options))
            .elements(FIRST_CLAIMED_ID, at -> 1);
    pieces.forEach(piece -> piece.addAll(options));
    return pieces;
  }

  /** Repeats the words before {@code first}, each time with as many whole elements as fit. */
  private List<List<byte[]>> elements(int first, IntUnaryOperator wordsOfElementAt) {
    List<byte[]> head = command.subList(0, first);
    long roomBytes = maxBytes - RecordLimit.sizeOf(head);
    List<List<byte[]>> pieces = new ArrayList<>();
    long leftBytes = 0;
    for (int at = first; at < command.size(); ) {
      List<byte[]> element = command.subList(at, at + wordsOfElementAt.applyAsInt(at));
      long bytes = RecordLimit.sizeOf(element);
      if (bytes > roomBytes) {
        return new ArrayList<>();
      }
      if (bytes > leftBytes) {
        pieces.add(new ArrayList<>(head));
        leftBytes = roomBytes;
      }
      pieces.get(pieces.size() - 1).addAll(element);
      leftBytes -= bytes;
      at += element.size();
    }
    return pieces;
  }
}
