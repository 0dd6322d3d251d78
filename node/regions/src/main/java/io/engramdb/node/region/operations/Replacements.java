package io.engramdb.node.region.operations;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Replaces;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.rdb.NewerPayloads;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Recognizes the writes that replace or delete a whole value. One that does so whatever the key
 * holds is a PUT. Any other is its own operation, because it depends on the key's type, value or
 * deadline. Release 0.3 sends the local result of these, and cannot run most of them.
 */
final class Replacements {
  private static final byte[] SET = word("SET");
  private static final byte[] RESTORE = word("RESTORE");
  private static final byte[] NX = word("NX");
  private static final byte[] GET = word("GET");
  private static final byte[] KEEPTTL = word("KEEPTTL");

  private static final List<String> TIMES = List.of("EX", "PX", "EXAT", "PXAT");
  private static final List<String> COMPARISONS = List.of("IFEQ", "IFNE", "IFDEQ", "IFDNE");

  private static final int SET_OPTIONS_WORD = 3;
  private static final int RESTORE_OPTIONS_WORD = 4;

  private Replacements() {}

  /** Whether the write needs a PUT of its key even if it changes nothing here. */
  static boolean isUnconditional(CommandSpec spec, Args request, long nowMs) {
    return switch (spec.replaces()) {
      case DELETES_UNLESS_COMPARED -> request.count() == 2;
      case BY_PAST_DEADLINE -> request.count() == 3 && hasPastDeadline(spec, request, nowMs);
      case FROM_PAYLOAD -> has(request, RESTORE_OPTIONS_WORD, "REPLACE");
      default -> false;
    };
  }

  /** Whether it is a SET with at most a deadline. */
  static boolean isPlainSet(CommandSpec spec, Args request) {
    return spec.replaces() == Replaces.WITH_SET_OPTIONS
        && (request.count() == SET_OPTIONS_WORD
            || (request.count() == SET_OPTIONS_WORD + 2
                && isOneOf(request, SET_OPTIONS_WORD, TIMES)));
  }

  /** The operations of a conditional write, which may be malformed. Empty for any other. */
  static List<Args> operations(CommandSpec spec, Args request, Keyspace keys, long nowMs) {
    return switch (spec.replaces()) {
      case WITH_SET_OPTIONS -> ofSet(request, keys);
      case IF_ABSENT -> request.count() == 3 ? ofSet(set(request, 1, NX), keys) : List.of();
      case IF_STRING -> List.of(set(request, 1, GET));
      case PAIRS_WITH_SET_OPTIONS -> ofMultipleSet(request, keys);
      case DELETES_STRING -> List.of(request);
      case DELETES_UNLESS_COMPARED -> onlyIf(request.count() > 2, request);
      case BY_PAST_DEADLINE ->
          onlyIf(request.count() > 3 && hasPastDeadline(spec, request, nowMs), request);
      // Another region may not read a newer payload, so it gets the result instead.
      case FROM_PAYLOAD ->
          has(request, RESTORE_OPTIONS_WORD, "REPLACE")
                  || exists(request, keys)
                  || hasNewerPayload(request)
              ? List.of()
              : List.of(renamed(RESTORE, request, 1));
      case AT_ROOT -> onlyIf(Replaces.namesRoot(request), request);
      case BY_ENCODING -> onlyIf(request.is(1, "TODENSE") || request.is(1, "GETREG"), request);
      case UNSTATED -> List.of();
    };
  }

  /** A refused NX sends nothing. It could otherwise take a lock that its client has not got. */
  private static List<Args> ofSet(Args request, Keyspace keys) {
    boolean conditional = false;
    for (int word = SET_OPTIONS_WORD; word < request.count(); word++) {
      if (request.is(word, "NX") && exists(request, keys)) {
        return List.of();
      }
      boolean isTime = isOneOf(request, word, TIMES);
      conditional |= !isTime;
      word += isTime || isOneOf(request, word, COMPARISONS) ? 1 : 0;
    }
    return onlyIf(conditional, request);
  }

  /** A condition on several keys cannot be an operation. */
  private static List<Args> ofMultipleSet(Args request, Keyspace keys) {
    long count = request.longOr(1, 0);
    if (count == 1) {
      return ofSet(renamed(SET, request, 2), keys);
    }
    List<Args> sets = new ArrayList<>();
    int last = request.count() - 1;
    if (count == last / 2 - 1 && last % 2 == 0 && request.is(last, "KEEPTTL")) {
      for (int word = 2; word < last; word += 2) {
        sets.add(set(request, word, KEEPTTL));
      }
    }
    return sets;
  }

  private static Args set(Args request, int keyWord, byte[] option) {
    return Args.of(SET, request.copy(keyWord), request.copy(keyWord + 1), option);
  }

  /** The words from the key on, after another name. */
  private static Args renamed(byte[] name, Args request, int keyWord) {
    List<byte[]> words = new ArrayList<>(List.of(name));
    for (int word = keyWord; word < request.count(); word++) {
      words.add(request.copy(word));
    }
    return Args.of(words.toArray(byte[][]::new));
  }

  private static boolean hasPastDeadline(CommandSpec spec, Args request, long nowMs) {
    return Requests.find(spec).orElseThrow().hasPastDeadline(request, nowMs);
  }

  private static boolean hasNewerPayload(Args restore) {
    int word = RESTORE_OPTIONS_WORD - 1;
    return restore.count() > word
        && NewerPayloads.includes(
            ByteBuffer.wrap(restore.array(), restore.offset(word), restore.length(word)));
  }

  private static boolean exists(Args request, Keyspace keys) {
    return keys.find(request.array(), request.offset(1), request.length(1)) != null;
  }

  private static boolean has(Args request, int firstWord, String option) {
    return IntStream.range(firstWord, request.count()).anyMatch(word -> request.is(word, option));
  }

  private static boolean isOneOf(Args request, int word, List<String> options) {
    for (int i = 0; i < options.size(); i++) {
      if (request.is(word, options.get(i))) {
        return true;
      }
    }
    return false;
  }

  private static List<Args> onlyIf(boolean condition, Args request) {
    return condition ? List.of(request) : List.of();
  }

  private static byte[] word(String text) {
    return text.getBytes(US_ASCII);
  }
}
