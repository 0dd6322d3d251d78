package io.engramdb.node.cli;

import io.engramdb.node.orchestration.WaitingTransactions;
import io.engramdb.node.orchestration.WaitingTransactions.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Renders the result of {@code engram transactions}. */
@NullMarked
record TransactionText(WaitingTransactions.Result result, boolean settled) {
  private static final int MAX_TEXT_KEYS = 10;

  /** What {@code -o json} prints. Shards appear as ids. */
  record Document(
      List<Row> transactions, List<String> notQueried, Map<String, String> shardNames) {}

  /** One shard's part. Some keys are left out if {@code keyCount} is greater. */
  record Row(
      String id,
      String shard,
      String state,
      List<String> waitsFor,
      long waitMs,
      List<Key> keys,
      int keyCount) {}

  record Key(int database, Object key) {}

  Document document() {
    return new Document(
        result.parts().stream().map(this::rowOf).toList(), result.notQueried(), result.names());
  }

  private Row rowOf(Part part) {
    return new Row(
        part.id(),
        part.shard(),
        stateOf(part),
        part.waitsFor(),
        part.waitMs(),
        part.keys().stream()
            .map(k -> new Key(k.database(), BinaryText.textOrBase64(k.name().array())))
            .toList(),
        part.keyCount());
  }

  private String stateOf(Part part) {
    if (part.commits()) {
      return "committed";
    }
    return settled ? "aborted" : "undecided";
  }

  String render() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("TRANSACTION", "ON", "STATE", "WAITS FOR", "SECONDS", "KEYS"));
    for (Part part : result.parts()) {
      rows.add(
          List.of(
              part.id(),
              names(List.of(part.shard())),
              stateOf(part),
              names(part.waitsFor()),
              Long.toString(part.waitMs() / 1000),
              keys(part)));
    }
    return (result.parts().isEmpty() ? "" : StatusText.columns(rows)) + verdict();
  }

  private String names(List<String> ids) {
    return ids.stream()
        .map(id -> result.names().getOrDefault(id, id))
        .collect(Collectors.joining(", "));
  }

  private static String keys(Part part) {
    StringJoiner text = new StringJoiner(" ").setEmptyValue("-");
    int shown = Math.min(part.keys().size(), MAX_TEXT_KEYS);
    for (WaitingTransactions.Key key : part.keys().subList(0, shown)) {
      String database = key.database() == 0 ? "" : "(db " + key.database() + ") ";
      text.add(database + BinaryText.word(key.name().array()));
    }
    if (shown < part.keyCount()) {
      text.add("... (" + part.keyCount() + " keys)");
    }
    return text.toString();
  }

  private String verdict() {
    long count = result.parts().stream().map(Part::id).distinct().count();
    String verdict =
        (count == 0 ? "no" : Long.toString(count))
            + (count == 1 ? " transaction " : " transactions ")
            + (settled ? "settled" : "waiting");
    return result.notQueried().isEmpty()
        ? verdict
        : "INCOMPLETE: " + verdict + "; no primary: " + names(result.notQueried());
  }
}
