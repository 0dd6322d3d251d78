package io.engramdb.node.importer;

import static io.engramdb.node.importer.Connection.list;
import static io.engramdb.node.importer.Connection.text;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A search index, rebuilt from FT.INFO in the layout of RediSearch, valkey-search or MemoryDB.
 *
 * @param arguments of FT.CREATE after the name, with one character per byte
 * @param outline what every layout shows: the key type, prefixes, and fields with their types
 */
record IndexSchema(List<String> arguments, Set<String> outline) {
  /** RediSearch lists the flags that are set; valkey-search gives each a 0 or 1. */
  private static final List<String> FLAGS =
      List.of(
          "NOSTEM",
          "CASESENSITIVE",
          "WITHSUFFIXTRIE",
          "INDEXEMPTY",
          "INDEXMISSING",
          "SORTABLE",
          "UNF",
          "NOINDEX");

  private static final Set<String> NESTED =
      Set.of("INDEXDEFINITION", "INDEX", "ALGORITHM", "VECTORPARAMS", "FLAGS");

  /** Names and values. A name is in upper case, and has no underscores. */
  private static final class Properties {
    private final Map<String, @Nullable Object> values = new HashMap<>();

    Properties(List<?> reply) {
      addAll(reply);
    }

    private void addAll(List<?> reply) {
      for (int i = 0; i < reply.size(); ) {
        String name = text(reply.get(i++)).toUpperCase(Locale.ROOT).replace("_", "");
        Object value = i < reply.size() ? reply.get(i) : null;
        if (FLAGS.contains(name) && !text(value).matches("[01]")) {
          values.put(name, "1");
          continue;
        }
        i++;
        if (NESTED.contains(name) && value instanceof List<?> nested) {
          addAll(nested);
        } else {
          values.putIfAbsent(name, value);
        }
      }
    }

    /** The value of the first name that has one. */
    @Nullable Object find(String... names) {
      for (String name : names) {
        if (values.get(name) != null) {
          return values.get(name);
        }
      }
      return null;
    }

    String get(String... names) {
      Object value = find(names);
      return value == null ? "" : text(value);
    }

    List<String> texts(String... names) {
      return list(find(names)).stream().map(Connection::text).toList();
    }

    void addTo(List<String> words, String option, String... names) {
      if (!get(names).isEmpty()) {
        words.addAll(List.of(option, get(names)));
      }
    }
  }

  static IndexSchema of(List<?> info) {
    Properties index = new Properties(info);
    List<String> words = new ArrayList<>();
    Set<String> outline = new TreeSet<>();
    String keyType = index.get("KEYTYPE").toUpperCase(Locale.ROOT);
    words.addAll(List.of("ON", keyType));
    outline.add("on " + keyType);
    List<String> prefixes = index.texts("PREFIXES", "KEYPREFIXES");
    if (!prefixes.isEmpty() && !prefixes.contains("")) {
      addCounted(words, "PREFIX", prefixes);
      prefixes.forEach(prefix -> outline.add("prefix " + prefix));
    }
    index.addTo(words, "FILTER", "FILTER");
    index.addTo(words, "LANGUAGE", "DEFAULTLANGUAGE", "LANGUAGE");
    index.addTo(words, "LANGUAGE_FIELD", "LANGUAGEFIELD");
    index.addTo(words, "SCORE", "DEFAULTSCORE");
    index.addTo(words, "SCORE_FIELD", "SCOREFIELD");
    index.addTo(words, "PUNCTUATION", "PUNCTUATION");
    index.addTo(words, "MINSTEMSIZE", "MINSTEMSIZE");
    words.addAll(index.texts("INDEXOPTIONS"));
    if (index.find("STOPWORDSLIST", "STOPWORDS") != null) {
      addCounted(words, "STOPWORDS", index.texts("STOPWORDSLIST", "STOPWORDS"));
    }
    words.add("SCHEMA");
    for (Object each : list(index.find("ATTRIBUTES", "FIELDS"))) {
      Properties field = new Properties(list(each));
      // MemoryDB's identifier is the name in queries; that of the others is the path.
      String path = field.get("FIELDNAME", "IDENTIFIER");
      String name = field.get("ATTRIBUTE", "IDENTIFIER");
      String type = field.get("TYPE").toUpperCase(Locale.ROOT);
      words.addAll(List.of(path, "AS", name, type));
      outline.add("field " + path + " " + name + " " + type);
      addOptions(words, type, field);
    }
    return new IndexSchema(words, outline);
  }

  private static void addOptions(List<String> words, String type, Properties field) {
    switch (type) {
      case "TEXT" -> field.addTo(words, "WEIGHT", "WEIGHT");
      case "TAG" -> field.addTo(words, "SEPARATOR", "SEPARATOR");
      case "GEOSHAPE" -> words.add(field.get("COORDSYSTEM"));
      case "VECTOR" -> {
        List<String> options = new ArrayList<>();
        field.addTo(options, "TYPE", "DATATYPE");
        field.addTo(options, "DIM", "DIM", "DIMENSIONS", "DIMENSION");
        field.addTo(options, "DISTANCE_METRIC", "DISTANCEMETRIC");
        field.addTo(options, "M", "M", "MAXIMUMEDGES");
        field.addTo(options, "EF_CONSTRUCTION", "EFCONSTRUCTION");
        field.addTo(options, "EF_RUNTIME", "EFRUNTIME");
        addCounted(words, field.get("ALGORITHM", "NAME"), options);
      }
      default -> {}
    }
    FLAGS.stream().filter(flag -> field.get(flag).equals("1")).forEach(words::add);
  }

  private static void addCounted(List<String> words, String option, List<String> values) {
    words.addAll(List.of(option, Integer.toString(values.size())));
    words.addAll(values);
  }
}
