package io.engramdb.node.proxy;

import static io.engramdb.node.command.EncodedReply.elements;
import static io.engramdb.node.command.EncodedReply.header;
import static io.engramdb.node.command.EncodedReply.lineEnd;
import static io.engramdb.node.command.EncodedReply.numberAt;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.engramdb.node.command.EncodedReply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongBinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Reads and combines the few shapes of replies that the endpoint merges. RESP2 and RESP3. */
final class Replies {
  private Replies() {}

  static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  static List<byte[]> of(List<Request> parts) {
    return parts.stream().map(part -> requireNonNull(part.reply).bytes()).toList();
  }

  static List<CollectedReply> collected(List<Request> parts) {
    return parts.stream().map(part -> requireNonNull(part.reply)).toList();
  }

  /** Returns the reply of the first part that has failed, or nothing. */
  static List<byte[]> firstError(List<Request> parts) {
    return of(parts.stream().filter(part -> part.failed).limit(1).toList());
  }

  /** Returns the first reply that matches, or else the first. */
  static List<byte[]> prefer(List<byte[]> replies, Predicate<byte[]> wanted) {
    return List.of(replies.stream().filter(wanted).findFirst().orElse(replies.getFirst()));
  }

  /** Combines integers, or arrays of integers element by element. */
  static List<byte[]> reduce(List<byte[]> replies, LongBinaryOperator operator) {
    if (replies.getFirst()[0] == ':') {
      return List.of(
          header(
              ':',
              replies.stream()
                  .mapToLong(reply -> numberAt(reply, 0))
                  .reduce(operator)
                  .orElseThrow()));
    }
    List<List<byte[]>> arrays = replies.stream().map(EncodedReply::elements).toList();
    List<byte[]> pieces = new ArrayList<>(List.of(header('*', arrays.getFirst().size())));
    for (int i = 0; i < arrays.getFirst().size(); i++) {
      int index = i;
      pieces.addAll(reduce(arrays.stream().map(array -> array.get(index)).toList(), operator));
    }
    return Collections.unmodifiableList(pieces);
  }

  static List<byte[]> concatenate(List<CollectedReply> arrays) {
    List<byte[]> pieces = new ArrayList<>();
    pieces.add(header('*', arrays.stream().mapToLong(array -> numberAt(array.start(), 0)).sum()));
    arrays.forEach(array -> pieces.addAll(array.piecesFrom(lineEnd(array.start(), 0))));
    return pieces;
  }

  /** Merges the arrays of log entries, newest first. The function finds the time of an entry. */
  static List<byte[]> newest(List<byte[]> logs, long limit, Function<List<byte[]>, byte[]> time) {
    List<byte[]> pieces =
        logs.stream()
            .flatMap(log -> elements(log).stream())
            .map(entry -> Map.entry(numberAt(time.apply(elements(entry)), 0), entry))
            .sorted(Map.Entry.comparingByKey(Comparator.reverseOrder()))
            .limit(limit)
            .map(Map.Entry::getValue)
            .collect(Collectors.toCollection(ArrayList::new));
    pieces.addFirst(header('*', pieces.size()));
    return pieces;
  }
}
