package io.engramdb.control.console;

import static io.engramdb.control.api.ApiException.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.control.api.Role;
import io.engramdb.node.command.ClientLibraries;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/** Describes and queries search indexes. The request never chooses the command that is sent. */
final class SearchIndexes {
  private static final int PAGE_INDEXES = 100;
  private static final int PAGE_DOCUMENTS = 20;
  private static final int MAX_OFFSET = 1_000_000;
  private static final int MAX_RETAINED_BYTES = 1 << 20;

  record Field(String name, String path, String type, String options) {}

  /**
   * An index of the whole cluster.
   *
   * @param progress of the backfill, from 0 to 1
   * @param lastFailure the key that could not be indexed; null for a read-only access key
   */
  record Index(
      Excerpt name,
      String keyType,
      List<Excerpt> prefixes,
      @Nullable String filter,
      List<Field> fields,
      long documents,
      long memoryBytes,
      String state,
      double progress,
      long failures,
      @Nullable Failure lastFailure) {}

  record Failure(Excerpt key, String message) {}

  record Page(List<Index> indexes, @Nullable String nextToken) {}

  /** A document, or a row of an aggregation, which has no key. Fields are names and values. */
  record Row(@Nullable Excerpt key, @Nullable String score, List<List<Reply>> fields) {}

  /**
   * The result of a query.
   *
   * @param partial whether rows were left out because of their size
   */
  record Matches(long total, List<Row> rows, boolean partial, @Nullable String nextToken) {}

  private SearchIndexes() {}

  static Page describe(DataRequest request) throws IOException {
    int start = Integer.parseInt(request.body().nextToken("\\d{1,6}", "0"));
    boolean mayReadData = request.caller().role() == Role.ADMINISTRATOR;
    try (NodeConnection node = connect(request)) {
      // FT.INFO would have valkey-search's layout under the identity of Valkey.
      node.call("CLIENT", "SETINFO", "LIB-NAME", ClientLibraries.TOOLS);
      List<Reply> names = new ArrayList<>(node.call("FT._LIST").elements());
      names.sort(Comparator.comparing(Reply::text));
      int end = Math.min(names.size(), start + PAGE_INDEXES);
      List<Index> indexes = new ArrayList<>();
      for (Reply name : names.subList(Math.min(start, end), end)) {
        try {
          Reply info = node.call("FT.INFO", name.value().bytes());
          indexes.add(index(name.value(), members(info), mayReadData));
        } catch (NodeConnection.Refusal e) {
          if (node.call("FT._LIST").values().contains(name.value())) {
            throw e;
          }
        }
      }
      return new Page(indexes, end < names.size() ? Integer.toString(end) : null);
    }
  }

  /** Uses the manager's login, so that a read-only access key does not cause a user's creation. */
  private static NodeConnection connect(DataRequest request) throws IOException {
    return request.nodes().connectToPrimary(request.nodes().anyPrimary().shard());
  }

  private static Index index(Excerpt name, Map<String, Reply> info, boolean mayReadData) {
    Map<String, Reply> definition = members(member(info, "index_definition"));
    Map<String, Reply> errors = members(member(info, "Index Errors"));
    long failures = member(errors, "indexing failures").number();
    return new Index(
        name,
        member(definition, "key_type").text(),
        member(definition, "prefixes").values(),
        definition.containsKey("filter") ? member(definition, "filter").text() : null,
        member(info, "attributes").elements().stream().map(SearchIndexes::field).toList(),
        member(info, "num_docs").number(),
        Math.round(Double.parseDouble(member(info, "total_index_memory_sz_mb").text()) * (1 << 20)),
        member(info, "state").text(),
        Double.parseDouble(member(info, "percent_indexed").text()),
        failures,
        failures > 0 && mayReadData
            ? new Failure(
                member(errors, "last indexing error key").value(),
                member(errors, "last indexing error").text())
            : null);
  }

  /** Takes {@code identifier PATH attribute NAME type TYPE}, followed by options. */
  private static Field field(Reply attribute) {
    List<String> words = attribute.elements().stream().map(Reply::text).toList();
    return new Field(
        words.get(3), words.get(1), words.get(5), String.join(" ", words.subList(6, words.size())));
  }

  private static Map<String, Reply> members(Reply map) {
    Map<String, Reply> members = new HashMap<>();
    pairs(map).forEach(pair -> members.put(pair.getFirst().text(), pair.getLast()));
    return members;
  }

  private static Reply member(Map<String, Reply> members, String name) {
    return members.getOrDefault(name, new Reply(Reply.Kind.NIL, Excerpt.EMPTY));
  }

  private static List<List<Reply>> pairs(Reply array) {
    return array.elements().stream().gather(Gatherers.windowFixed(2)).toList();
  }

  /** Returns a query's plan, which shows nothing of the data. */
  static Map<String, String> explain(DataRequest request) throws IOException {
    try (NodeConnection node = connect(request)) {
      return Map.of("Plan", node.call(command("FT.EXPLAIN", request.body()).toArray()).text());
    }
  }

  static Matches query(DataRequest request) throws IOException {
    ConsoleRequest body = request.body();
    boolean aggregates = body.json().path("Aggregate").asBoolean();
    List<Object> command = command(aggregates ? "FT.AGGREGATE" : "FT.SEARCH", body);
    List<String> options =
        command.stream()
            .skip(3)
            .map(word -> new String((byte[]) word, UTF_8).toUpperCase(Locale.ROOT))
            .toList();
    require(!options.contains("WITHCURSOR"), "Use LIMIT instead of WITHCURSOR.");
    boolean paged = !aggregates && !options.contains("LIMIT");
    int offset = Integer.parseInt(body.nextToken("\\d{1,6}", "0"));
    if (paged) {
      command.addAll(List.of("LIMIT", offset, PAGE_DOCUMENTS));
    }
    ReplyReader reader = new ReplyReader(0, NodeConnection.MAX_STRING_BYTES, MAX_RETAINED_BYTES);
    Reply reply;
    try (NodeConnection node = request.application().connect(request.nodes().anyPrimary())) {
      node.send(command.toArray());
      reply = NodeConnection.successful(node.receive(reader));
    }
    List<Reply> items = reply.elements().subList(1, reply.elements().size());
    List<Row> rows =
        aggregates
            ? items.stream().map(row -> new Row(null, null, pairs(row))).toList()
            : documents(items, options);
    long total = aggregates ? items.size() + reply.omitted() : reply.at(0).number();
    int end = offset + rows.size();
    boolean continues = paged && !rows.isEmpty() && end < Math.min(total, MAX_OFFSET);
    return new Matches(total, rows, reader.hasStopped(), continues ? Integer.toString(end) : null);
  }

  private static List<Object> command(String name, ConsoleRequest body) {
    List<Object> command = new ArrayList<>(List.of(name, body.base64("Index"), body.text("Query")));
    if (body.has("Options")) {
      command.addAll(TypedCommand.split(body.text("Options"), "Options"));
    }
    return command;
  }

  /** A document is its key, a score and a sort key if they were requested, and perhaps fields. */
  private static List<Row> documents(List<Reply> items, List<String> options) {
    boolean scored = options.contains("WITHSCORES");
    int scalars = 1 + (scored ? 1 : 0) + (options.contains("WITHSORTKEYS") ? 1 : 0);
    boolean hasFields = items.size() > scalars && items.get(scalars).kind() != Reply.Kind.STRING;
    return items.stream()
        .gather(Gatherers.windowFixed(scalars + (hasFields ? 1 : 0)))
        .map(
            parts ->
                new Row(
                    parts.getFirst().value(),
                    scored && parts.size() > 1 ? parts.get(1).text() : null,
                    pairs(parts.getLast())))
        .toList();
  }
}
