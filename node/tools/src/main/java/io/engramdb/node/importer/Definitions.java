package io.engramdb.node.importer;

import static io.engramdb.node.importer.Connection.list;
import static io.engramdb.node.importer.Connection.text;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.LogText;
import io.engramdb.node.replication.Replies;
import io.engramdb.node.replication.RespClient.ErrorReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Copies and compares what is not in keys: function libraries and search indexes. One thread. */
final class Definitions {
  private final Consumer<String> warnings;

  /** What the target had before the import, which the import never removes. */
  private Set<String> ownLibraries = Set.of();

  private Set<String> ownIndexes = Set.of();

  /** What the source had when the import last tried to create each index. */
  private final Map<String, IndexSchema> created = new HashMap<>();

  private int functions;
  private int indexes;

  Definitions(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  /** Protects what the target has now. */
  void keepExisting(SourceAndTarget sides) throws IOException {
    try (Primaries target = sides.targetPrimaries()) {
      ownLibraries = libraries(target, false).keySet();
      ownIndexes = schemas(sides, target, false).keySet();
    }
  }

  /** Removes what earlier attempts have created. */
  void clear(SourceAndTarget sides) throws IOException {
    try (Primaries target = sides.targetPrimaries()) {
      setLibraries(target, Map.of());
      setIndexes(sides, target, Map.of());
    }
  }

  void copy(SourceAndTarget sides) throws IOException {
    copyFunctions(sides);
    try (Primaries source = sides.sourcePrimaries();
        Primaries target = sides.targetPrimaries()) {
      setIndexes(sides, target, schemas(sides, source, true));
    }
  }

  void copyFunctions(SourceAndTarget sides) throws IOException {
    try (Primaries source = sides.sourcePrimaries();
        Primaries target = sides.targetPrimaries()) {
      setLibraries(target, libraries(source, true));
    }
  }

  int functions() {
    return functions;
  }

  int indexes() {
    return indexes;
  }

  /** Lists what the source has, and the target lacks or has otherwise. */
  List<Verification.Finding> compare(SourceAndTarget sides) throws IOException {
    List<Verification.Finding> findings = new ArrayList<>();
    try (Primaries source = sides.sourcePrimaries();
        Primaries target = sides.targetPrimaries()) {
      Map<String, String> libraries = libraries(target, true);
      libraries(source, true)
          .forEach(
              (name, code) -> {
                if (!code.equals(libraries.get(name))) {
                  findings.add(finding("library", name, libraries.containsKey(name)));
                }
              });
      Map<String, IndexSchema> schemas = schemas(sides, target, true);
      schemas(sides, source, true)
          .forEach(
              (name, schema) -> {
                IndexSchema found = schemas.get(name);
                if (found == null || !found.outline().equals(schema.outline())) {
                  findings.add(finding("index", name, found != null));
                }
              });
    }
    return findings;
  }

  private static Verification.Finding finding(String what, String name, boolean exists) {
    KeyComparer.Kind kind = exists ? KeyComparer.Kind.CONTENT : KeyComparer.Kind.MISSING;
    return new Verification.Finding(what, 0, show(name), kind.label());
  }

  private static String show(String name) {
    return LogText.of(Bytes.wrap(name.getBytes(ISO_8859_1)));
  }

  /** Returns no elements if the server lacks the command, or may refuse it. */
  private static List<?> askList(Connection connection, boolean required, Object... words)
      throws IOException {
    Object reply = connection.offer(words);
    if (required
        && reply instanceof ErrorReply error
        && !error.isUnknownCommand()
        && !error.needsFeatureVersion()) {
      connection.require(text(words[0]), error);
    }
    return list(reply);
  }

  /** The code of the libraries of all shards, by name. */
  private Map<String, String> libraries(Primaries side, boolean required) throws IOException {
    Map<String, String> libraries = new TreeMap<>();
    for (int shard = 0; shard < side.size(); shard++) {
      Connection connection = side.at(shard, 0);
      for (Object each : askList(connection, required, "FUNCTION", "LIST", "WITHCODE")) {
        Map<String, Object> library = Replies.fields(each);
        String name = text(library.get("library_name"));
        String code = text(library.get("library_code"));
        String first = libraries.putIfAbsent(name, code);
        if (first != null && !first.equals(code)) {
          warnings.accept(connection + " has other code for the library " + show(name));
        }
      }
    }
    return libraries;
  }

  private void setLibraries(Primaries target, Map<String, String> wanted) throws IOException {
    Map<String, String> present = libraries(target, false);
    for (int shard = 0; shard < target.size(); shard++) {
      Connection connection = target.at(shard, 0);
      for (String name : present.keySet()) {
        if (!wanted.containsKey(name) && !ownLibraries.contains(name)) {
          connection.offer("FUNCTION", "DELETE", name);
        }
      }
      // An interrupted attempt may have reached only some shards.
      for (String code : wanted.values()) {
        connection.ask("FUNCTION", "LOAD", "REPLACE", code);
      }
    }
    functions = wanted.size();
  }

  /** The indexes of the database that becomes database 0, by name. */
  private static Map<String, IndexSchema> schemas(
      SourceAndTarget sides, Primaries side, boolean required) throws IOException {
    Map<String, IndexSchema> schemas = new TreeMap<>();
    Integer only = sides.options().database();
    int database = only == null ? 0 : only;
    if (sides.databases().target(database) == 0 && side.holds(0, database)) {
      Connection connection = side.at(0, database);
      for (Object name : askList(connection, required, "FT._LIST")) {
        List<?> info = askList(connection, required, "FT.INFO", text(name));
        schemas.put(text(name), IndexSchema.of(info));
      }
    }
    return schemas;
  }

  private void setIndexes(SourceAndTarget sides, Primaries target, Map<String, IndexSchema> wanted)
      throws IOException {
    Map<String, IndexSchema> present = schemas(sides, target, false);
    Connection connection = target.at(0, 0);
    for (Map.Entry<String, IndexSchema> index : Map.copyOf(present).entrySet()) {
      String name = index.getKey();
      IndexSchema schema = wanted.get(name);
      if (!ownIndexes.contains(name)
          && (schema == null
              || !schema.outline().equals(index.getValue().outline())
              || !created.getOrDefault(name, schema).equals(schema))) {
        connection.ask("FT.DROPINDEX", name);
        present.remove(name);
      }
    }
    indexes = 0;
    for (Map.Entry<String, IndexSchema> index : wanted.entrySet()) {
      if (present.containsKey(index.getKey())
          || create(connection, index.getKey(), index.getValue())) {
        indexes++;
      }
    }
  }

  private boolean create(Connection target, String name, IndexSchema schema) throws IOException {
    created.put(name, schema);
    List<Object> words = new ArrayList<>(List.of("FT.CREATE", name));
    words.addAll(schema.arguments());
    if (target.offer(words.toArray()) instanceof ErrorReply refused) {
      warnings.accept("skipped the index " + show(name) + ": " + refused.getMessage());
      return false;
    }
    warnings.accept(
        "the index %s was rebuilt from FT.INFO, which omits aliases, synonyms and some options"
            .formatted(show(name)));
    return true;
  }
}
