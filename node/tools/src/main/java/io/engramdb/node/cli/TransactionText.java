package io.engramdb.node.cli;

import io.engramdb.node.admin.v1.OpenTransaction;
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
    OpenTransaction open = part.transaction();
    return new Row(
        open.getId(),
        part.shard(),
        stateOf(part),
        open.getAwaitedShardsList(),
        open.getWaitMs(),
        open.getKeysList().stream()
            .map(k -> new Key(k.getDatabase(), BinaryText.textOrBase64(k.getName().toByteArray())))
            .toList(),
        open.getKeyCount());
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
      OpenTransaction open = part.transaction();
      rows.add(
          List.of(
              open.getId(),
              names(List.of(part.shard())),
              stateOf(part),
              names(open.getAwaitedShardsList()),
              Long.toString(open.getWaitMs() / 1000),
              keys(open)));
    }
    return (result.parts().isEmpty() ? "" : StatusText.columns(rows)) + verdict();
  }

  private String names(List<String> ids) {
    return ids.stream()
        .map(id -> result.names().getOrDefault(id, id))
        .collect(Collectors.joining(", "));
  }

  private static String keys(OpenTransaction open) {
    StringJoiner text = new StringJoiner(" ").setEmptyValue("-");
    int shown = Math.min(open.getKeysCount(), MAX_TEXT_KEYS);
    for (OpenTransaction.Key key : open.getKeysList().subList(0, shown)) {
      String database = key.getDatabase() == 0 ? "" : "(db " + key.getDatabase() + ") ";
      text.add(database + BinaryText.word(key.getName().toByteArray()));
    }
    if (shown < open.getKeyCount()) {
      text.add("... (" + open.getKeyCount() + " keys)");
    }
    return text.toString();
  }

  private String verdict() {
    long count = result.parts().stream().map(part -> part.transaction().getId()).distinct().count();
    String verdict =
        (count == 0 ? "no" : Long.toString(count))
            + (count == 1 ? " transaction " : " transactions ")
            + (settled ? "settled" : "waiting");
    return result.notQueried().isEmpty()
        ? verdict
        : "INCOMPLETE: " + verdict + "; no primary: " + names(result.notQueried());
  }
}
