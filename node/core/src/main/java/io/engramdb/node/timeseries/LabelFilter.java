package io.engramdb.node.timeseries;

import io.engramdb.node.command.CommandError;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One condition on the labels of a series.
 *
 * @param prefix the packed name, with which all of its terms begin
 * @param terms of which a series must have one; null if any value will do
 * @param negated whether a series must not have one
 */
@SuppressWarnings("ArrayRecordComponent") // Filters are never compared.
record LabelFilter(byte[] prefix, @Nullable List<byte[]> terms, boolean negated) {
  private static final int TERM_BYTES = 64;

  /**
   * Parses {@code l=v}, {@code l=(v,…)} or {@code l=}, or one of them with {@code !=}.
   *
   * @param memory receives the bytes of each term, before they are allocated
   */
  static LabelFilter parse(byte[] text, LongConsumer memory) {
    int equals = 0;
    while (equals < text.length && text[equals] != '=') {
      equals++;
    }
    boolean negated = equals > 0 && text[equals - 1] == '!';
    byte[] name = Arrays.copyOf(text, negated ? equals - 1 : equals);
    boolean isList = equals + 1 < text.length && text[equals + 1] == '(';
    if (equals == text.length || name.length == 0 || (isList && text[text.length - 1] != ')')) {
      throw malformed();
    }
    byte[] prefix = Labels.pack(List.of(name));
    if (equals + 1 == text.length) {
      return new LabelFilter(prefix, null, !negated);
    }
    List<byte[]> terms = new ArrayList<>();
    int start = isList ? equals + 2 : equals + 1;
    int end = isList ? text.length - 1 : text.length;
    boolean isEmpty = start == end;
    for (int at = start; !isEmpty && at <= end; at++) {
      if (at == end || (isList && text[at] == ',')) {
        if (at == start) {
          throw malformed();
        }
        memory.accept((long) TERM_BYTES + name.length + at - start);
        terms.add(Labels.pack(List.of(name, Arrays.copyOfRange(text, start, at))));
        start = at + 1;
      }
    }
    return new LabelFilter(prefix, terms, negated);
  }

  private static CommandError malformed() {
    return SeriesErrors.of("failed parsing labels");
  }

  /** Whether it names the values that its series have, so that the index can list them. */
  boolean isPositive() {
    return terms != null && !negated;
  }
}
