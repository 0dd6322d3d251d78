package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.Hits;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.query.ArgumentReader;
import io.engramdb.node.search.query.ParsedQuery;
import io.engramdb.node.search.query.QueryDefaults;
import io.engramdb.node.search.query.QueryOptions;
import io.engramdb.node.search.query.QueryParser;
import io.engramdb.node.search.schema.SchemaParser;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An index that tests define, fill and query with text. */
@NullMarked
final class TestIndex {
  final Index index;
  private long version;

  /** Takes the arguments of FT.CREATE, from the name on. */
  TestIndex(String... arguments) {
    this(SchemaParser.parse(arguments));
  }

  TestIndex(IndexDefinition definition) {
    index = new Index(definition);
  }

  static int slotOf(String key) {
    byte[] bytes = Bytes.utf8(key).array();
    return SlotHash.slotOf(bytes, 0, bytes.length);
  }

  static List<String> keysOf(Hits hits) {
    return hits.hits().stream().map(hit -> hit.key().toString()).toList();
  }

  /** Names and values alternate. A value is {@link Bytes}, or else converted to text. */
  static Content hash(Object... fields) {
    List<Bytes> names = new ArrayList<>();
    List<Bytes> values = new ArrayList<>();
    for (int i = 0; i < fields.length; i += 2) {
      names.add(bytes(fields[i]));
      values.add(bytes(fields[i + 1]));
    }
    return new Content.Hash(names, values);
  }

  PreparedDocument put(String key, Content content, boolean sharesValues) {
    PreparedDocument prepared = index.prepare(Bytes.utf8(key), content, sharesValues);
    index.put(prepared, slotOf(key), ++version);
    return prepared;
  }

  PreparedDocument putHash(String key, Object... fields) {
    return put(key, hash(fields), false);
  }

  PreparedDocument putJson(String key, String json) {
    return put(key, SampleDocument.parseJson(json.replace('\'', '"')), false);
  }

  void linkAll() {
    while (index.needsLinking()) {
      index.link();
    }
  }

  /** Parses a query of dialect 2 with its options. */
  Selection selection(List<?> words, Selection.@Nullable SortBy sortBy, int limit) {
    Stream<?> all = Stream.concat(words.stream(), Stream.of("DIALECT", 2));
    Args args = Args.of(all.map(word -> bytes(word).array()).toArray(byte[][]::new));
    ArgumentReader reader = new ArgumentReader(args, 0, _ -> {});
    Bytes query = reader.bytes("QUERY");
    QueryOptions options = new QueryOptions(index.definition(), QueryDefaults.STANDARD);
    while (reader.hasNext()) {
      if (!options.read(reader)) {
        throw reader.unknownArgument();
      }
    }
    ParsedQuery parsed = QueryParser.parse(query, index.definition(), options, _ -> {});
    return new Selection(
        parsed.filter(), parsed.knn(), options.language(), options.scorer(), sortBy, limit);
  }

  Hits select(Selection selection, @Nullable SlotSet visible) {
    try (QueryBudget budget = QueryBudget.unlimited()) {
      return index.select(selection, visible, budget);
    }
  }

  List<Hit> hits(Object... words) {
    return select(selection(List.of(words), null, 1000), null).hits();
  }

  List<String> keys(Object... words) {
    return keysOf(select(selection(List.of(words), null, 1000), null));
  }

  Hits sorted(String name, boolean ascending, Object... words) {
    return select(selection(List.of(words), new Selection.SortBy(name, ascending), 1000), null);
  }

  private static Bytes bytes(Object word) {
    return word instanceof Bytes bytes ? bytes : Bytes.utf8(word.toString());
  }
}
