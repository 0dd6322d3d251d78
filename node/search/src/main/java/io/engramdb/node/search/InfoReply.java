package io.engramdb.node.search;

import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.index.IndexStatistics;
import io.engramdb.node.search.live.IndexStatus;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.Field.Flag;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.IndexDefinition.Option;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.results.ReplyShape;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Writes FT.INFO in RediSearch's layout. RedisVL reads the inner lists by position. node-redis 4
 * does so with the fields up to {@code stopwords_list}, in the order of RediSearch 2.6.
 */
final class InfoReply extends InfoWriter {
  private static final double BYTES_PER_MB = 1 << 20;

  InfoReply(ReplyWriter reply, ReplyShape shape) {
    super(reply, shape);
  }

  void write(IndexDefinition index, IndexStatus status) {
    map(
        () -> {
          text("index_name", index.name());
          name("index_options");
          texts(
              index.options().stream()
                  .filter(option -> option != Option.SKIPINITIALSCAN)
                  .sorted()
                  .map(Option::name)
                  .toList());
          name("index_definition");
          map(() -> definition(index));
          name("attributes");
          reply.array(index.fields().size());
          index.fields().forEach(this::field);
          statistics(status.statistics());
          integer("indexing", status.backfilling() ? 1 : 0);
          number("percent_indexed", status.progress());
          name("gc_stats");
          map(() -> {});
          name("cursor_stats");
          map(() -> {});
          stopWords(index.stopWords());
          number("total_index_memory_sz_mb", status.statistics().totalBytes() / BYTES_PER_MB);
          progress(status);
          errors(status);
        });
  }

  private void definition(IndexDefinition index) {
    text("key_type", index.keyType().name());
    name("prefixes");
    reply.array(index.prefixes().size());
    index.prefixes().forEach(this::text);
    text("filter", index.filter());
    if (index.language() != Language.ENGLISH) {
      text("default_language", index.language().name().toLowerCase(Locale.ROOT));
    }
    text("language_field", index.languageField());
    number("default_score", index.score());
    text("score_field", index.scoreField());
  }

  private void field(Field field) {
    List<String> flags = flags(field);
    map(
        () -> {
          text("identifier", field.identifier());
          text("attribute", field.name());
          type(field.type());
          if (maps) {
            name("flags");
            texts(flags);
          }
        },
        maps ? List.of() : flags);
  }

  private void type(FieldType type) {
    switch (type) {
      case FieldType.Text text -> {
        text("type", "TEXT");
        number("WEIGHT", text.weight());
      }
      case FieldType.Tag tag -> {
        text("type", "TAG");
        boolean none = tag.separator() == FieldType.Tag.NO_SEPARATOR;
        text("SEPARATOR", none ? "" : Character.toString(tag.separator()));
      }
      case FieldType.Numeric _ -> text("type", "NUMERIC");
      case FieldType.Geo _ -> text("type", "GEO");
      case FieldType.Vector vector -> {
        text("type", "VECTOR");
        text("algorithm", vector.algorithm().name());
        text("data_type", vector.elementType().name());
        integer("dim", vector.dimensions());
        text("distance_metric", vector.metric().name());
        if (vector.algorithm() == FieldType.Algorithm.HNSW) {
          integer("M", vector.m());
          integer("ef_construction", vector.efConstruction());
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
    integer("num_docs", statistics.documents());
    integer("max_doc_id", statistics.maxDocumentId());
    integer("num_terms", statistics.terms());
    integer("num_records", statistics.records());
    number("inverted_sz_mb", statistics.invertedBytes() / BYTES_PER_MB);
    number("vector_index_sz_mb", statistics.vectorBytes() / BYTES_PER_MB);
    // Fields with a constant 0 describe structures of RediSearch that are not separate here.
    integer("total_inverted_index_blocks", 0);
    number("offset_vectors_sz_mb", 0);
    long rest = statistics.totalBytes() - statistics.invertedBytes() - statistics.vectorBytes();
    number("doc_table_size_mb", rest / BYTES_PER_MB);
    number("sortable_values_size_mb", 0);
    number("key_table_size_mb", 0);
    number("records_per_doc_avg", average(statistics.records(), statistics.documents()));
    number("bytes_per_record_avg", average(statistics.invertedBytes(), statistics.records()));
    number("offsets_per_term_avg", 0);
    number("offset_bits_per_record_avg", 0);
    integer("hash_indexing_failures", statistics.failures());
  }

  private static double average(long sum, long count) {
    return count == 0 ? 0 : (double) sum / (double) count;
  }

  /** Has valkey-search's fields, and one of Engram. */
  private void progress(IndexStatus status) {
    state(status);
    integer("backfill_in_progress", status.backfilling() ? 1 : 0);
    number("backfill_complete_percent", status.progress());
    integer("unlinked_vectors", status.unlinkedVectors());
  }

  private void stopWords(@Nullable List<String> words) {
    if (words != null) {
      name("stopwords_list");
      reply.array(words.size());
      words.forEach(reply::bulk);
    }
  }
}
