package io.engramdb.node.search.results;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.json.JsonDocument;
import io.engramdb.node.resp.Resp2ReplyWriter;
import io.engramdb.node.resp.Resp3ReplyWriter;
import io.engramdb.node.resp.RespReplyWriter;
import io.engramdb.node.search.index.Index;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.ContentNeeds;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.Hits;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchJob;
import io.engramdb.node.search.schema.SchemaParser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Real indexes that receive documents in turn. Strings hold one byte per character. */
final class TestShards {
  final IndexDefinition definition;

  private final List<Index> indexes;
  private final Map<Bytes, Content> documents = new HashMap<>();

  TestShards(int count, String schema) {
    definition = SchemaParser.parse(schema);
    indexes = Stream.generate(() -> new Index(definition)).limit(count).toList();
  }

  void putHash(String key, String... namesAndValues) {
    List<Bytes> names = new ArrayList<>();
    List<Bytes> values = new ArrayList<>();
    for (int i = 0; i < namesAndValues.length; i++) {
      (i % 2 == 0 ? names : values).add(Bytes.wrap(namesAndValues[i].getBytes(ISO_8859_1)));
    }
    put(key, new Content.Hash(names, values));
  }

  void putJson(String key, String json) throws IOException {
    byte[] text = json.replace('\'', '"').getBytes(ISO_8859_1);
    put(key, new Content.Document(JsonDocument.parse(text, 0, text.length, _ -> {}).root()));
  }

  private void put(String key, Content content) {
    Index index = indexes.get(documents.size() % indexes.size());
    documents.put(Bytes.utf8(key), content);
    index.put(index.prepare(Bytes.utf8(key), content, false), 0, 1);
    index.link();
  }

  static String vector(float x, float y) {
    ByteBuffer blob = ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putFloat(x).putFloat(y);
    return new String(blob.array(), ISO_8859_1);
  }

  /** The parts of several shards pass through their encoding. */
  SearchResult run(DocumentSearch search, QueryBudget budget) {
    boolean alone = indexes.size() == 1;
    DocumentSearch job = alone ? search.onOneShard() : search;
    List<SearchResult> parts = new ArrayList<>();
    for (Index index : indexes) {
      Hits hits = index.select(job.selection(), null, budget);
      SearchJob.PartBuilder<SearchResult> part = job.newPart(hits.total(), budget);
      int added = 0;
      for (Hit hit : hits.hits()) {
        boolean skipped = added++ < job.hitsWithoutContent();
        part.add(hit, load(hit.key(), skipped ? ContentNeeds.NOTHING : job.needs()));
      }
      parts.add(alone ? part.build() : job.decode(job.encode(part.build(), budget), budget));
    }
    return job.merge(parts, budget);
  }

  private Content load(Bytes key, ContentNeeds needs) {
    Content content = documents.get(key);
    return switch (needs.extent()) {
      case NOTHING -> Content.Hash.EMPTY;
      case ALL -> content;
      case SOME -> {
        Content.Hash hash = (Content.Hash) content;
        List<Bytes> names = new ArrayList<>(needs.hashFields());
        names.retainAll(hash.names());
        yield new Content.Hash(names, names.stream().map(hash::get).toList());
      }
    };
  }

  /** Writes a reply in RESP, and shows it in a short notation. Wrong lengths fail. */
  static String written(int protocol, Consumer<ReplyWriter> replies) {
    RespReplyWriter writer = protocol == 2 ? new Resp2ReplyWriter() : new Resp3ReplyWriter();
    ReplyBuffer buffer = new ReplyBuffer();
    writer.target(buffer);
    replies.accept(writer);
    ByteBuffer resp = ByteBuffer.wrap(buffer.array(), buffer.start(), buffer.sizeBytes());
    return show(resp) + (resp.hasRemaining() ? " and more" : "");
  }

  private static String show(ByteBuffer resp) {
    char type = (char) resp.get();
    StringBuilder line = new StringBuilder();
    for (byte next = resp.get(); next != '\r'; next = resp.get()) {
      line.append((char) next);
    }
    resp.get();
    if (type == '_' || line.toString().equals("-1")) {
      return "nil";
    }
    if (type == '$') {
      byte[] bulk = new byte[Integer.parseInt(line.toString())];
      resp.get(bulk).getShort();
      return new String(bulk, ISO_8859_1);
    }
    if (type != '*' && type != '%') {
      return type + line.toString();
    }
    StringJoiner items =
        type == '*' ? new StringJoiner(" ", "[", "]") : new StringJoiner(" ", "{", "}");
    for (int left = Integer.parseInt(line.toString()); left > 0; left--) {
      items.add(type == '*' ? show(resp) : show(resp) + "=" + show(resp));
    }
    return items.toString();
  }
}
