package io.engramdb.node.search;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.index.IndexStatistics;
import io.engramdb.node.search.live.IndexStatus;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.results.ReplyShape;
import io.engramdb.node.search.text.StopWords;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes FT.INFO in valkey-search's layout, which has no bare flags and sends many numbers as text.
 * The names by which RediSearch's clients poll an index follow, because Valkey's are forks of them.
 */
final class ValkeyInfoReply {
  private static final double BYTES_PER_MB = 1 << 20;

  private final ReplyWriter reply;
  private final InfoWriter out;
  private final IndexDefinition index;
  private final IndexStatus status;

  ValkeyInfoReply(ReplyWriter reply, ReplyShape shape, IndexDefinition index, IndexStatus status) {
    this.reply = reply;
    out = new InfoWriter(reply, shape);
    this.index = index;
    this.status = status;
  }

  /**
   * Writes the totals of all shards, whichever scope the request names.
   *
   * @param mostProgress of the shard whose backfill is furthest
   */
  void write(Args request, double mostProgress) {
    String mode = mode(request);
    out.map(
        () -> {
          out.text("mode", mode);
          out.text("index_name", index.name());
          out.name("index_definition");
          out.map(this::definition);
          out.name("attributes");
          reply.array(index.fields().size());
          index.fields().forEach(field -> out.map(() -> field(field)));
          counts(mode != null);
          flag("backfill_in_progress", status.backfilling());
          fraction("backfill_complete_percent", status.progress());
          if (mode != null) {
            fraction("backfill_complete_percent_max", mostProgress);
            fraction("backfill_complete_percent_min", status.progress());
          }
          out.state(status);
          textOptions();
          out.integer("indexing", status.backfilling() ? 1 : 0);
          out.number("percent_indexed", status.progress());
          out.number("total_index_memory_sz_mb", status.statistics().totalBytes() / BYTES_PER_MB);
          out.integer("unlinked_vectors", status.unlinkedVectors());
          out.errors(status);
        });
  }

  private static @Nullable String mode(Args request) {
    for (int i = 2; i < request.count(); i++) {
      if (request.is(i, "PRIMARY") || request.is(i, "CLUSTER")) {
        return request.text(i).toLowerCase(Locale.ROOT);
      }
    }
    return null;
  }

  private void definition() {
    out.text("key_type", index.keyType().name());
    out.name("prefixes");
    reply.array(index.prefixes().size());
    index.prefixes().forEach(out::text);
    out.text("filter", index.filter());
    out.number("default_score", index.score());
    out.text("score_field", index.scoreField());
  }

  private void counts(boolean asText) {
    IndexStatistics statistics = status.statistics();
    BiConsumer<String, Long> count = asText ? this::countAsText : out::integer;
    count.accept("num_docs", statistics.documents());
    count.accept(
        "num_records",
        statistics.fieldSizes().isEmpty()
            ? statistics.records()
            : statistics.fieldSizes().stream().mapToLong(Long::longValue).sum());
    out.integer("num_terms", statistics.terms());
    countAsText("hash_indexing_failures", statistics.failures());
    // A search sees every write, so no client has a queue to wait for.
    countAsText("mutation_queue_size", 0);
    out.text("recent_mutations_queue_delay", "0 sec");
  }

  private void textOptions() {
    if (index.fields().stream().anyMatch(field -> field.type() instanceof FieldType.Text)) {
      out.text("punctuation", index.text().punctuation());
      List<Bytes> words = new StopWords(index).sorted();
      out.name("stop_words");
      reply.array(words.size());
      words.forEach(out::text);
      flag("with_offsets", !index.options().contains(IndexDefinition.Option.NOOFFSETS));
      out.integer("min_stem_size", index.text().minStemBytes());
    }
    out.text("language", index.language().name().toLowerCase(Locale.ROOT));
  }

  private void field(Field field) {
    out.text("identifier", field.identifier());
    out.text("attribute", field.name());
    switch (field.type()) {
      case FieldType.Text text -> {
        out.text("type", "TEXT");
        flag("WITH_SUFFIX_TRIE", field.has(Field.Flag.WITHSUFFIXTRIE));
        flag("NO_STEM", text.noStem());
        out.number("WEIGHT", text.weight());
      }
      case FieldType.Tag tag -> {
        out.text("type", "TAG");
        boolean none = tag.separator() == FieldType.Tag.NO_SEPARATOR;
        out.text("SEPARATOR", none ? "" : Character.toString(tag.separator()));
        flag("CASESENSITIVE", tag.caseSensitive());
        size(field);
      }
      case FieldType.Numeric _ -> {
        out.text("type", "NUMERIC");
        size(field);
      }
      case FieldType.GeoShape shape -> {
        out.text("type", "GEOSHAPE");
        out.text("coord_system", shape.coordinateSystem());
        size(field);
      }
      case FieldType.Geo _ -> {
        out.text("type", "GEO");
        size(field);
      }
      case FieldType.Vector vector -> {
        out.text("type", "VECTOR");
        out.name("index");
        out.map(() -> vector(field, vector));
      }
    }
    if (!(field.type() instanceof FieldType.Vector)) {
      flag("SORTABLE", field.has(Field.Flag.SORTABLE));
    }
    if (field.type() instanceof FieldType.Text || field.type() instanceof FieldType.Tag) {
      flag("UNF", field.has(Field.Flag.UNF));
    }
  }

  private void vector(Field field, FieldType.Vector vector) {
    // Vectors take no room in advance, so the capacity is that of the document ids.
    out.integer("capacity", status.statistics().maxDocumentId());
    out.integer("dimensions", vector.dimensions());
    out.text("distance_metric", vector.metric().name());
    size(field);
    out.text("data_type", vector.elementType().name());
    out.name("algorithm");
    out.map(
        () -> {
          out.text("name", vector.algorithm().name());
          if (vector.algorithm() == FieldType.Algorithm.HNSW) {
            out.integer("m", vector.m());
            out.integer("ef_construction", vector.efConstruction());
            out.integer("ef_runtime", vector.efRuntime());
          }
        });
  }

  private void size(Field field) {
    List<Long> sizes = status.statistics().fieldSizes();
    if (field.number() < sizes.size()) {
      countAsText("size", sizes.get(field.number()));
    }
  }

  private void flag(String name, boolean set) {
    countAsText(name, set ? 1 : 0);
  }

  private void countAsText(String name, long count) {
    out.name(name);
    reply.bulk(Long.toString(count));
  }

  private void fraction(String name, double value) {
    out.name(name);
    reply.bulk(String.format(Locale.ROOT, "%f", value));
  }
}
