package io.engramdb.node.cli;

import io.engramdb.node.regions.LostWrites;
import io.engramdb.node.regions.LostWrites.Conflict;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Renders the result of {@code engram region conflicts}. */
@NullMarked
final class ConflictText {
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

  /** What {@code -o json} prints. The state is complete or incomplete. */
  record Document(
      String state,
      List<String> regions,
      List<String> notQueried,
      long lostWrites,
      List<Row> conflicts,
      List<String> problems) {}

  /** The key is text, or else {@code {"base64":…}}. It is cut if {@code keyLength} is greater. */
  record Row(int database, Object key, int keyLength, long writes, Side lost, Side winner) {}

  record Side(@Nullable String region, @Nullable String time, @Nullable String command) {}

  private ConflictText() {}

  static Document document(LostWrites found) {
    return new Document(
        found.problems().isEmpty() ? "complete" : "incomplete",
        found.regions(),
        found.notQueried(),
        found.total(),
        found.conflicts().stream().map(ConflictText::rowOf).toList(),
        found.problems());
  }

  private static Row rowOf(Conflict conflict) {
    return new Row(
        conflict.database(),
        BinaryText.textOrBase64(conflict.keyPrefix().array()),
        conflict.keyLength(),
        conflict.writes(),
        sideOf(conflict.lost()),
        sideOf(conflict.winner()));
  }

  private static Side sideOf(LostWrites.Write write) {
    String time = write.timeMs() == 0 ? null : TIME.format(Instant.ofEpochMilli(write.timeMs()));
    return new Side(write.region(), time, write.command());
  }

  /** Keeps the verdict on the last line, where scripts look for it. */
  static String render(LostWrites found) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("LOST", "IN", "AT", "WINNER", "IN", "AT", "WRITES", "DB", "KEY"));
    for (Conflict conflict : found.conflicts()) {
      List<String> row = new ArrayList<>();
      for (Side side : List.of(sideOf(conflict.lost()), sideOf(conflict.winner()))) {
        row.addAll(List.of(orDash(side.command), orDash(side.region), orDash(side.time)));
      }
      boolean isCut = conflict.keyLength() > conflict.keyPrefix().length();
      row.add(Long.toString(conflict.writes()));
      row.add(Integer.toString(conflict.database()));
      row.add(
          BinaryText.word(conflict.keyPrefix().array())
              + (isCut ? " ... (" + conflict.keyLength() + " bytes)" : ""));
      rows.add(row);
    }
    return (found.conflicts().isEmpty() ? "" : StatusText.columns(rows)) + verdict(found);
  }

  private static String orDash(@Nullable String text) {
    return Objects.requireNonNullElse(text, "-");
  }

  private static String verdict(LostWrites found) {
    long total = found.total();
    long listed = found.conflicts().stream().mapToLong(Conflict::writes).sum();
    String count = total == 0 ? "no lost writes" : total + " lost write" + (total == 1 ? "" : "s");
    List<String> parts = new ArrayList<>();
    parts.add(count + " recorded in " + String.join(", ", found.regions()));
    if (listed < total) {
      parts.add(listed + " listed");
    }
    if (!found.notQueried().isEmpty()) {
      parts.add("not queried: " + String.join(", ", found.notQueried()));
    }
    parts.addAll(found.problems());
    return (found.problems().isEmpty() ? "" : "INCOMPLETE: ") + String.join("; ", parts);
  }
}
