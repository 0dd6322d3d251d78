package io.engramdb.node.search.results;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.query.ArgumentReader;
import io.engramdb.node.search.query.QueryErrors;
import io.engramdb.node.search.text.Highlighter;
import io.engramdb.node.search.text.Highlighter.Summary;
import io.engramdb.node.search.text.Highlighter.Tags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** HIGHLIGHT and SUMMARIZE of one request. It changes only while the request is parsed. */
final class Markup {
  private final IndexDefinition definition;
  private final PerField<Tags> tags = new PerField<>();
  private final PerField<Summary> summaries = new PerField<>();
  private int namedFields;

  /** A clause without FIELDS applies to all fields that no other clause names. */
  private static final class PerField<T> {
    private final Map<String, T> named = new HashMap<>();
    private @Nullable T others;

    void set(List<Field> fields, T setting) {
      if (fields.isEmpty()) {
        others = setting;
      }
      fields.forEach(field -> named.put(field.name(), setting));
    }

    @Nullable T get(Field field) {
      T setting = named.get(field.name());
      return setting != null ? setting : others;
    }
  }

  Markup(IndexDefinition definition) {
    this.definition = definition;
  }

  /** Reads what follows HIGHLIGHT. */
  void readHighlight(ArgumentReader arguments) {
    List<Field> fields = readFields(arguments, "HIGHLIGHT");
    tags.set(
        fields,
        arguments.accept("TAGS")
            ? new Tags(arguments.bytes("TAGS"), arguments.bytes("TAGS"))
            : Tags.DEFAULT);
  }

  /** Reads what follows SUMMARIZE. */
  void readSummarize(ArgumentReader arguments) {
    List<Field> fields = readFields(arguments, "SUMMARIZE");
    int fragments = Summary.DEFAULT.fragments();
    int contextWords = Summary.DEFAULT.contextWords();
    Bytes separator = Summary.DEFAULT.separator();
    while (true) {
      if (arguments.accept("FRAGS")) {
        fragments = (int) arguments.integer("FRAGS", 0, Integer.MAX_VALUE);
      } else if (arguments.accept("LEN")) {
        contextWords = (int) arguments.integer("LEN", 0, Integer.MAX_VALUE);
      } else if (arguments.accept("SEPARATOR")) {
        separator = arguments.bytes("SEPARATOR");
      } else {
        summaries.set(fields, new Summary(fragments, contextWords, separator));
        return;
      }
    }
  }

  private List<Field> readFields(ArgumentReader arguments, String option) {
    List<Field> fields = new ArrayList<>();
    for (Bytes name : arguments.accept("FIELDS") ? arguments.list(option) : List.<Bytes>of()) {
      SearchArguments.checkFieldCount(option, ++namedFields);
      Field field = definition.field(name.toString());
      if (field == null) {
        throw QueryErrors.unknownProperty(name);
      }
      fields.add(field);
    }
    return fields;
  }

  boolean changes(Field field) {
    return field.type() instanceof FieldType.Text
        && (tags.get(field) != null || summaries.get(field) != null);
  }

  /** The fields whose values change, by their identifiers. */
  Map<Bytes, Field> changedFields() {
    Map<Bytes, Field> changed = new HashMap<>();
    for (Field field : definition.fields()) {
      if (changes(field)) {
        changed.putIfAbsent(Bytes.utf8(field.identifier()), field);
      }
    }
    return changed;
  }

  Bytes apply(Highlighter highlighter, Field field, Bytes text) {
    return highlighter.apply(field, text, tags.get(field), summaries.get(field));
  }
}
