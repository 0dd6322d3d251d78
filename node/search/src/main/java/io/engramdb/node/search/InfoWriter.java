package io.engramdb.node.search;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Doubles;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.index.IndexStatistics;
import io.engramdb.node.search.live.IndexStatus;
import io.engramdb.node.search.results.ReplyShape;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes the names and values of FT.INFO, as maps or flat arrays, and what both flavors share. */
final class InfoWriter {
  private static final String NONE = "N/A";

  private final ReplyWriter reply;
  final boolean maps;

  /** The pairs that the innermost open map has so far. */
  private int pairs;

  InfoWriter(ReplyWriter reply, ReplyShape shape) {
    this.reply = reply;
    maps = shape == ReplyShape.MAPS;
  }

  void state(IndexStatus status) {
    String working = status.backfilling() ? "backfill_in_progress" : "ready";
    text("state", status.failure() == null ? working : "failed");
  }

  void errors(IndexStatus status) {
    name("Index Errors");
    map(() -> errorPairs(status));
  }

  private void errorPairs(IndexStatus status) {
    IndexStatistics.Failure last = status.statistics().lastFailure();
    integer("indexing failures", status.statistics().failures());
    text("last indexing error", last == null ? NONE : last.message());
    name("last indexing error key");
    reply.bulk((last == null ? Bytes.utf8(NONE) : last.key()).array());
    text("background indexing status", Objects.requireNonNullElse(status.failure(), "OK"));
  }

  void map(Runnable content) {
    map(content, List.of());
  }

  /** Only an array can end with flags. */
  void map(Runnable content, List<String> flags) {
    int outer = pairs;
    pairs = 0;
    int mark = reply.beginArray();
    content.run();
    if (maps) {
      reply.endMap(mark, pairs);
    } else {
      flags.forEach(reply::simple);
      reply.endArray(mark, 2 * pairs + flags.size());
    }
    pairs = outer;
  }

  void name(String name) {
    pairs++;
    reply.simple(name);
  }

  void integer(String name, long value) {
    name(name);
    reply.integer(value);
  }

  void number(String name, double value) {
    name(name);
    if (maps) {
      reply.real(value);
    } else {
      reply.bulk(Doubles.bytes(value));
    }
  }

  void text(String name, @Nullable String value) {
    if (value != null) {
      name(name);
      text(Bytes.utf8(value));
    }
  }

  void texts(List<String> values) {
    reply.array(values.size());
    values.forEach(reply::simple);
  }

  /** Only printable ASCII is safe in a simple string. */
  void text(Bytes value) {
    for (byte each : value.array()) {
      if (each < ' ') {
        reply.bulk(value.array());
        return;
      }
    }
    reply.simple(value.array());
  }
}
