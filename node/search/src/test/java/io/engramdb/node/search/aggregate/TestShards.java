package io.engramdb.node.search.aggregate;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.json.JsonDocument;
import io.engramdb.node.resp.Resp3ReplyWriter;
import io.engramdb.node.search.index.Index;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.ContentNeeds;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.Hits;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchJob;
import io.engramdb.node.search.query.QueryDefaults;
import io.engramdb.node.search.results.ReplyShape;
import io.engramdb.node.search.schema.SchemaParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Real indexes on several shards. The parts of all but the first pass through the codec. */
final class TestShards {
  final IndexDefinition definition;
  private final List<Index> indexes;
  private final Map<Bytes, Content> documents = new HashMap<>();

  TestShards(int shards, String schema) {
    definition = SchemaParser.parse("idx " + schema);
    indexes = Stream.generate(() -> new Index(definition)).limit(shards).toList();
  }

  /** Takes the key, and then names and values. */
  void hash(String line) {
    List<Bytes> words = words(line);
    List<Bytes> names = new ArrayList<>();
    List<Bytes> values = new ArrayList<>();
    for (int i = 1; i < words.size(); i += 2) {
      names.add(words.get(i));
      values.add(words.get(i + 1));
    }
    put(words.getFirst(), new Content.Hash(names, values));
  }

  void json(String key, String json) throws IOException {
    byte[] text = Bytes.utf8(json.replace('\'', '"')).array();
    put(
        Bytes.utf8(key),
        new Content.Document(JsonDocument.parse(text, 0, text.length, _ -> {}).root()));
  }

  private void put(Bytes key, Content content) {
    Index index = indexes.get(documents.size() % indexes.size());
    documents.put(key, content);
    index.put(index.prepare(key, content, false), 0, documents.size());
  }

  /** Takes the arguments from the query on, or those of FT.HYBRID from SEARCH on. */
  Aggregation parse(String request) {
    Args args = Args.of(words(request).stream().map(Bytes::array).toArray(byte[][]::new));
    return request.startsWith("SEARCH ")
        ? Aggregation.parseHybrid(args, 0, definition, QueryDefaults.STANDARD, _ -> {})
        : Aggregation.parse(args, 0, definition, QueryDefaults.STANDARD, _ -> {});
  }

  AggregateResult run(String request, QueryBudget budget) {
    Aggregation job = parse(request);
    return job.merge(parts(job, budget), budget);
  }

  /** Runs rounds until the stream has its page. */
  void fill(RowStream stream, QueryBudget budget) {
    while (stream.lacksRows()) {
      SliceJob round = stream.nextSlice(indexes.size());
      stream.accept(round, parts(round, budget), budget);
    }
  }

  private <P> List<P> parts(SearchJob<P, ?> job, QueryBudget budget) {
    List<P> parts = new ArrayList<>();
    for (Index index : indexes) {
      Hits hits = index.select(job.selection(), null, QueryBudget.unlimited());
      var builder = job.newPart(hits.total(), budget);
      for (Hit hit : hits.hits()) {
        builder.add(hit, needed(documents.get(hit.key()), job.needs()));
      }
      P part = builder.build();
      parts.add(parts.isEmpty() ? part : job.decode(job.encode(part, budget), budget));
    }
    return parts;
  }

  private static Content needed(Content content, ContentNeeds needs) {
    if (needs.extent() == ContentNeeds.Extent.ALL) {
      return content;
    }
    if (!(content instanceof Content.Hash hash)) {
      return Content.Hash.EMPTY;
    }
    List<Bytes> names = hash.names().stream().filter(needs.hashFields()::contains).toList();
    return new Content.Hash(names, names.stream().map(hash::get).toList());
  }

  /** The reply in brackets, or the error. */
  String ask(String request) {
    try {
      AggregateResult result = run(request, QueryBudget.unlimited());
      return show(reply -> result.write(reply, ReplyShape.ARRAYS));
    } catch (CommandError e) {
      return new String(e.line(), StandardCharsets.UTF_8);
    }
  }

  static String show(Consumer<ReplyWriter> write) {
    var buffer = new ReplyBuffer();
    var writer = new Resp3ReplyWriter();
    writer.target(buffer);
    write.accept(writer);
    String resp =
        new String(buffer.array(), buffer.start(), buffer.sizeBytes(), StandardCharsets.UTF_8);
    return show(resp.lines().iterator());
  }

  private static String show(Iterator<String> lines) {
    String line = lines.next();
    char type = line.charAt(0);
    if (type != '*' && type != '%') {
      return type == '$' ? lines.next() : type == '_' ? "nil" : line.substring(1);
    }
    var text = type == '*' ? new StringJoiner(" ", "[", "]") : new StringJoiner(" ", "{", "}");
    for (int left = Integer.parseInt(line.substring(1)) * (type == '*' ? 1 : 2); left > 0; left--) {
      text.add(show(lines));
    }
    return text.toString();
  }

  /** Splits at spaces. A tilde stands for a space inside a word. */
  private static List<Bytes> words(String line) {
    return Stream.of(line.split(" +")).map(word -> Bytes.utf8(word.replace('~', ' '))).toList();
  }
}
