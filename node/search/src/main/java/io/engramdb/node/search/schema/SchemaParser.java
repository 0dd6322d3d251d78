package io.engramdb.node.search.schema;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.json.JsonPath;
import io.engramdb.node.search.expression.Expression;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.node.search.model.IndexDefinition.Option;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Synonyms;
import io.engramdb.node.search.model.TextOptions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses FT.CREATE and FT.ALTER. Bad arguments give a {@link CommandError}. */
public final class SchemaParser {
  private static final int MAX_FIELDS = 1024;
  private static final int MAX_PREFIXES = 16_384;
  private static final int MAX_STOP_WORDS = 16_384;

  private final SchemaArguments in;
  private final Set<Option> options = EnumSet.noneOf(Option.class);
  private final Set<Bytes> prefixes = new LinkedHashSet<>();
  private KeyType keyType = KeyType.HASH;
  private Language language = Language.ENGLISH;
  private double score = 1;
  private TextOptions text = TextOptions.DEFAULT;
  private @Nullable String filter;
  private @Nullable String languageField;
  private @Nullable String scoreField;
  private @Nullable List<String> stopWords;

  private SchemaParser(SchemaArguments in) {
    this.in = in;
  }

  /**
   * Parses the arguments of FT.CREATE, from the index's name on. A single string is split at
   * spaces: {@code parse("books PREFIX 1 book: SCHEMA title TEXT")}. The id is 1.
   */
  public static IndexDefinition parse(String... arguments) {
    String[] words = arguments.length == 1 ? arguments[0].trim().split("\\s+", -1) : arguments;
    return new SchemaParser(new SchemaArguments(Args.of(words), 0)).definition(1);
  }

  /** Parses a whole FT.CREATE request. */
  public static IndexDefinition create(Args request, long id) {
    return new SchemaParser(new SchemaArguments(request, 1)).definition(id);
  }

  /**
   * Applies a whole FT.ALTER request, which appends fields. Its SKIPINITIALSCAN is ignored, so the
   * new fields of existing documents are searchable.
   */
  public static IndexDefinition alter(IndexDefinition index, Args request) {
    return withFields(index, addedFields(request), false);
  }

  /** As {@link #alter}, but skips the fields that the index has already. */
  public static IndexDefinition alterIfAbsent(IndexDefinition index, Args request) {
    return withFields(index, addedFields(request), true);
  }

  private static SchemaArguments addedFields(Args request) {
    SchemaArguments in = new SchemaArguments(request, 2);
    in.accept("SKIPINITIALSCAN");
    if (!in.accept("SCHEMA")) {
      throw SearchErrors.of("ALTER must be followed by SCHEMA");
    }
    if (!in.accept("ADD")) {
      throw SearchErrors.of("Unknown action passed to ALTER SCHEMA");
    }
    if (in.remaining() == 0) {
      throw SearchErrors.of("No fields provided");
    }
    return in;
  }

  /** Returns the name of an index or alias that a request is about to create. */
  public static String newName(Args request, int position) {
    return new SchemaArguments(request, position).text("name");
  }

  private IndexDefinition definition(long id) {
    String name = in.text("name");
    while (!in.accept("SCHEMA")) {
      if (in.remaining() == 0) {
        throw SearchErrors.of("No schema found");
      }
      readOption();
    }
    if (in.remaining() == 0) {
      throw SearchErrors.of("Fields arguments are missing");
    }
    IndexDefinition empty =
        new IndexDefinition(
            name,
            id,
            keyType,
            prefixes.isEmpty() ? List.of(Bytes.EMPTY) : List.copyOf(prefixes),
            filter,
            language,
            languageField,
            score,
            scoreField,
            stopWords,
            Collections.unmodifiableSet(options),
            text,
            Synonyms.NONE,
            List.of());
    checkPathsAndFilter(empty);
    return withFields(empty, in, false);
  }

  private void readOption() {
    in.refuse("TEMPORARY", "PAYLOAD_FIELD");
    Option option = in.acceptAny(EnumSet.allOf(Option.class));
    if (option != null) {
      options.add(option);
      // go-redis adds a number. The limit of fields is the same without it.
      if (option == Option.MAXTEXTFIELDS && in.isAtInteger()) {
        in.integer("MAXTEXTFIELDS", 1, Integer.MAX_VALUE);
      }
    } else if (in.accept("ON")) {
      keyType = in.constant("ON", KeyType.values());
    } else if (in.accept("PREFIX")) {
      for (int left = in.count("PREFIX", MAX_PREFIXES); left > 0; left--) {
        prefixes.add(in.bytes("PREFIX"));
      }
    } else if (in.accept("FILTER")) {
      filter = in.text("FILTER");
    } else if (in.accept("LANGUAGE")) {
      language = readLanguage();
    } else if (in.accept("LANGUAGE_FIELD")) {
      languageField = in.text("LANGUAGE_FIELD");
    } else if (in.accept("SCORE")) {
      score = in.number("SCORE");
      if (score > 1) {
        throw SearchErrors.of("Invalid score");
      }
    } else if (in.accept("SCORE_FIELD")) {
      scoreField = in.text("SCORE_FIELD");
    } else if (in.accept("STOPWORDS")) {
      stopWords = readStopWords();
    } else if (in.accept("NOSTOPWORDS")) {
      stopWords = List.of();
    } else if (in.accept("MINSTEMSIZE")) {
      text =
          new TextOptions(
              (int) in.integer("MINSTEMSIZE", 1, Integer.MAX_VALUE), text.punctuation());
    } else if (in.accept("PUNCTUATION")) {
      text = new TextOptions(text.minStemBytes(), readPunctuation());
    } else if (in.accept("INDEXALL")) {
      // It only tunes RediSearch's wildcard queries.
      in.bytes("INDEXALL");
    } else if (!in.accept("NOSCOREIDX") && !in.accept("ASYNC") && !in.accept("WITHOFFSETS")) {
      throw SearchErrors.of("Unknown argument `" + in.quote() + "`");
    }
  }

  private String readPunctuation() {
    String characters = in.text("PUNCTUATION");
    if (characters.isEmpty()) {
      throw SearchErrors.of("PUNCTUATION string cannot be empty");
    }
    if (characters.chars().anyMatch(character -> character >= 0x80)) {
      throw SearchErrors.of("PUNCTUATION may contain only ASCII characters");
    }
    return characters;
  }

  private Language readLanguage() {
    Language named = Language.named(in.text("LANGUAGE"));
    if (named == null) {
      throw SearchErrors.of("Invalid language");
    }
    return named;
  }

  private List<String> readStopWords() {
    Set<String> words = new LinkedHashSet<>();
    for (int left = in.count("STOPWORDS", MAX_STOP_WORDS); left > 0; left--) {
      // String.toLowerCase would turn the Turkish dotted I into two characters, unlike the index.
      int[] lowerCase = in.text("STOPWORDS").codePoints().map(Character::toLowerCase).toArray();
      words.add(new String(lowerCase, 0, lowerCase.length));
    }
    return List.copyOf(words);
  }

  private static IndexDefinition withFields(
      IndexDefinition index, SchemaArguments in, boolean skipsDuplicates) {
    List<Field> fields = new ArrayList<>(index.fields());
    Set<String> names = new HashSet<>();
    fields.forEach(field -> names.add(field.name()));
    while (in.remaining() > 0) {
      if (fields.size() == MAX_FIELDS) {
        throw SearchErrors.of("Schema is limited to " + MAX_FIELDS + " fields");
      }
      Field field = FieldParser.parse(in, index.keyType(), fields.size());
      if (!names.add(field.name())) {
        if (skipsDuplicates) {
          continue;
        }
        throw SearchErrors.of("Duplicate field in schema - " + field.name());
      }
      checkPath(index, field.identifier(), field.name());
      fields.add(field);
    }
    return index.withFields(List.copyOf(fields));
  }

  static void checkPathsAndFilter(IndexDefinition index) {
    String filter = index.filter();
    if (filter != null) {
      Expression.parse(filter);
    }
    checkPath(index, index.languageField(), "LANGUAGE_FIELD");
    checkPath(index, index.scoreField(), "SCORE_FIELD");
    index.fields().forEach(field -> checkPath(index, field.identifier(), field.name()));
  }

  private static void checkPath(IndexDefinition index, @Nullable String path, String attribute) {
    if (path == null || index.keyType() != KeyType.JSON) {
      return;
    }
    try {
      JsonPath.compile(Bytes.utf8(path).array());
    } catch (CommandError invalid) {
      throw SearchErrors.of(
          "Invalid JSONPath '%s' in attribute '%s' in index '%s'"
              .formatted(path, attribute, index.name()));
    }
  }
}
