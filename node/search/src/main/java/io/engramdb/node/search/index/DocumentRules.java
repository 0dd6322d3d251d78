package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.expression.Expression;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.Decimals;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An index's FILTER, SCORE_FIELD and LANGUAGE_FIELD. Immutable. */
final class DocumentRules {
  private static final String KEY_PROPERTY = "__key";
  private static final int MAX_LANGUAGE_BYTES = 32;

  /** The languages without spaces between words that the tokenizer cannot split. */
  private static final Set<String> UNSEGMENTED =
      Set.of("burmese", "japanese", "khmer", "lao", "thai", "tibetan");

  private final IndexDefinition definition;
  private final @Nullable Expression filter;
  private final Map<String, Property> properties = new HashMap<>();
  private final @Nullable FieldReader scoreReader;
  private final @Nullable FieldReader languageReader;
  private final List<Bytes> identifiers = new ArrayList<>();

  private record Property(FieldReader reader, boolean numeric) {}

  DocumentRules(IndexDefinition definition) {
    this.definition = definition;
    scoreReader = reader(definition.scoreField());
    languageReader = reader(definition.languageField());
    filter = definition.filter() == null ? null : Expression.parse(definition.filter());
    for (String name : filter == null ? List.<String>of() : filter.properties()) {
      Field field = definition.field(name);
      FieldReader reader =
          name.equals(KEY_PROPERTY) ? null : reader(field == null ? name : field.identifier());
      if (reader != null) {
        boolean numeric = field != null && field.type() instanceof FieldType.Numeric;
        properties.put(name, new Property(reader, numeric));
      }
    }
  }

  /** The hash fields or paths that the rules read. */
  List<Bytes> identifiers() {
    return identifiers;
  }

  boolean admits(Bytes key, Content content) {
    if (filter == null) {
      return true;
    }
    // An expression may name a property many times.
    Map<String, Value> values = new HashMap<>();
    return filter.test(name -> values.computeIfAbsent(name, _ -> property(name, key, content)));
  }

  /** The index's default applies unless the document has a finite number. */
  double score(Content content) {
    double score =
        switch (read(scoreReader, content)) {
          case Value.Numeric(double number) -> number;
          case Value.Text(Bytes text) -> Decimals.parse(text);
          default -> Double.NaN;
        };
    return Double.isFinite(score) ? score : definition.score();
  }

  /** The index's default applies unless the document names a known language. */
  Language language(Content content) {
    String name = languageName(content);
    return Objects.requireNonNullElse(
        name == null ? null : Language.named(name), definition.language());
  }

  /** Says why searches would miss the words of a document, if they would. */
  @Nullable String languageProblem(Content content) {
    String name = languageName(content);
    return name != null && UNSEGMENTED.contains(name.toLowerCase(Locale.ROOT))
        ? "LANGUAGE " + name + " is not supported: the text is split only at spaces and punctuation"
        : null;
  }

  private @Nullable String languageName(Content content) {
    return read(languageReader, content) instanceof Value.Text(Bytes name)
            && name.length() <= MAX_LANGUAGE_BYTES
        ? name.toString()
        : null;
  }

  private Value property(String name, Bytes key, Content content) {
    Property property = properties.get(name);
    if (property == null) {
      return name.equals(KEY_PROPERTY) ? new Value.Text(key) : Value.NULL;
    }
    Value value = read(property.reader(), content);
    if (property.numeric() && value instanceof Value.Text(Bytes text)) {
      double number = Decimals.parse(text);
      return Double.isNaN(number) ? value : new Value.Numeric(number);
    }
    return value;
  }

  private static Value read(@Nullable FieldReader reader, Content content) {
    return reader == null ? Value.NULL : reader.firstValue(content, FieldValues.newPathLimit());
  }

  /** Returns null also for an invalid path, which matches nothing. */
  private @Nullable FieldReader reader(@Nullable String identifier) {
    if (identifier == null) {
      return null;
    }
    try {
      FieldReader reader = FieldReader.of(definition.keyType(), identifier);
      identifiers.add(reader.identifier());
      return reader;
    } catch (CommandError invalid) {
      return null;
    }
  }
}
