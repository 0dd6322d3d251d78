package io.engramdb.node.search;

import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.aggregate.Cursors;
import io.engramdb.node.search.index.IndexStatistics;
import io.engramdb.node.search.live.IndexStatus;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.Field.Flag;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.IndexDefinition.Option;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.query.QueryOptions;
import io.engramdb.node.search.results.ReplyShape;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Writes FT.INFO in RediSearch's layout. RedisVL reads the inner lists by position. node-redis 4
 * does so with the fields up to {@code stopwords_list}, in the order of RediSearch 2.6.
 */
final class InfoReply {
  private static final double BYTES_PER_MB = 1 << 20;

  private final ReplyWriter reply;
  private final InfoWriter out;

  InfoReply(ReplyWriter reply, ReplyShape shape) {
    this.reply = reply;
    out = new InfoWriter(reply, shape);
  }

  void write(
      IndexDefinition index,
      IndexStatus status,
      NodeCursors.Counts cursors,
      IndexUsage.Counts usage) {
    out.map(
        () -> {
          out.text("index_name", index.name());
          out.name("index_options");
          out.texts(
              index.options().stream()
                  .filter(option -> option != Option.SKIPINITIALSCAN)
                  .sorted()
                  .map(Option::name)
                  .toList());
          out.name("index_definition");
          out.map(() -> definition(index));
          out.name("attributes");
          reply.array(index.fields().size());
          index.fields().forEach(this::field);
          statistics(status.statistics());
          out.integer("indexing", status.backfilling() ? 1 : 0);
          out.number("percent_indexed", status.progress());
          out.name("gc_stats");
          out.map(() -> {});
          out.name("cursor_stats");
          out.map(() -> cursors(cursors));
          stopWords(index.stopWords());
          out.number("total_index_memory_sz_mb", status.statistics().totalBytes() / BYTES_PER_MB);
          progress(status);
          out.errors(status);
          out.number("geoshapes_sz_mb", status.statistics().shapeBytes() / BYTES_PER_MB);
          out.number("tag_overhead_sz_mb", 0);
          out.number("text_overhead_sz_mb", 0);
          out.integer("cleaning", 0);
          out.integer("number_of_uses", usage.queries());
          out.name("dialect_stats");
          out.map(() -> dialects(usage));
        });
  }

  private void dialects(IndexUsage.Counts usage) {
    for (int dialect = 1; dialect <= QueryOptions.MAX_DIALECT; dialect++) {
      out.integer("dialect_" + dialect, usage.hasUsed(dialect) ? 1 : 0);
    }
  }

  /** A cursor counts as idle also during a read. */
  private void cursors(NodeCursors.Counts counts) {
    out.integer("global_idle", counts.all());
    out.integer("global_total", counts.all());
    out.integer("index_capacity", Cursors.MAX_CURSORS);
    out.integer("index_total", counts.ofIndex());
  }

  private void definition(IndexDefinition index) {
    out.text("key_type", index.keyType().name());
    out.name("prefixes");
    reply.array(index.prefixes().size());
    index.prefixes().forEach(out::text);
    out.text("filter", index.filter());
    if (index.language() != Language.ENGLISH) {
      out.text("default_language", index.language().name().toLowerCase(Locale.ROOT));
    }
    out.text("language_field", index.languageField());
    out.number("default_score", index.score());
    out.text("score_field", index.scoreField());
  }

  private void field(Field field) {
    List<String> flags = flags(field);
    out.map(
        () -> {
          out.text("identifier", field.identifier());
          out.text("attribute", field.name());
          type(field.type());
          if (out.maps) {
            out.name("flags");
            out.texts(flags);
          }
        },
        out.maps ? List.of() : flags);
  }

  private void type(FieldType type) {
    switch (type) {
      case FieldType.Text text -> {
        out.text("type", "TEXT");
        out.number("WEIGHT", text.weight());
      }
      case FieldType.Tag tag -> {
        out.text("type", "TAG");
        boolean none = tag.separator() == FieldType.Tag.NO_SEPARATOR;
        out.text("SEPARATOR", none ? "" : Character.toString(tag.separator()));
      }
      case FieldType.Numeric _ -> out.text("type", "NUMERIC");
      case FieldType.Geo _ -> out.text("type", "GEO");
      case FieldType.GeoShape shape -> {
        out.text("type", "GEOSHAPE");
        out.text("coord_system", shape.coordinateSystem());
      }
      case FieldType.Vector vector -> {
        out.text("type", "VECTOR");
        out.text("algorithm", vector.algorithm().name());
        out.text("data_type", vector.elementType().name());
        out.integer("dim", vector.dimensions());
        out.text("distance_metric", vector.metric().name());
        if (vector.algorithm() == FieldType.Algorithm.HNSW) {
          out.integer("M", vector.m());
          out.integer("ef_construction", vector.efConstruction());
        }
      }
    }
  }

  private static List<String> flags(Field field) {
    List<String> flags = new ArrayList<>();
    if (field.type() instanceof FieldType.Tag tag && tag.caseSensitive()) {
      flags.add("CASESENSITIVE");
    }
    boolean sortedNumber = field.has(Flag.SORTABLE) && field.type() instanceof FieldType.Numeric;
    for (Flag flag : Flag.values()) {
      if (field.has(flag) || (flag == Flag.UNF && sortedNumber)) {
        flags.add(flag.name());
      }
      if (flag == Flag.UNF && field.type() instanceof FieldType.Text text && text.noStem()) {
        flags.add("NOSTEM");
      }
    }
    return flags;
  }

  private void statistics(IndexStatistics statistics) {
    out.integer("num_docs", statistics.documents());
    out.integer("max_doc_id", statistics.maxDocumentId());
    out.integer("num_terms", statistics.terms());
    out.integer("num_records", statistics.records());
    out.number("inverted_sz_mb", statistics.invertedBytes() / BYTES_PER_MB);
    out.number("vector_index_sz_mb", statistics.vectorBytes() / BYTES_PER_MB);
    // Fields with a constant 0 describe structures of RediSearch that are not separate here.
    out.integer("total_inverted_index_blocks", 0);
    out.number("offset_vectors_sz_mb", 0);
    long rest = statistics.totalBytes() - statistics.invertedBytes() - statistics.vectorBytes();
    out.number("doc_table_size_mb", rest / BYTES_PER_MB);
    out.number("sortable_values_size_mb", 0);
    out.number("key_table_size_mb", 0);
    out.number("records_per_doc_avg", average(statistics.records(), statistics.documents()));
    out.number("bytes_per_record_avg", average(statistics.invertedBytes(), statistics.records()));
    out.number("offsets_per_term_avg", 0);
    out.number("offset_bits_per_record_avg", 0);
    out.integer("hash_indexing_failures", statistics.failures());
  }

  private static double average(long sum, long count) {
    return count == 0 ? 0 : (double) sum / (double) count;
  }

  /** Has valkey-search's fields, and one of Engram. */
  private void progress(IndexStatus status) {
    out.state(status);
    out.integer("backfill_in_progress", status.backfilling() ? 1 : 0);
    out.number("backfill_complete_percent", status.progress());
    out.integer("unlinked_vectors", status.unlinkedVectors());
  }

  private void stopWords(@Nullable List<String> words) {
    if (words != null) {
      out.name("stopwords_list");
      reply.array(words.size());
      words.forEach(reply::bulk);
    }
  }
}
