package io.engramdb.node.search.schema;

import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.Field.Flag;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.node.search.model.SearchErrors;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Parses one field of a schema. Its options may come in any order. */
final class FieldParser {
  private static final Set<Flag> STRING_FLAGS = EnumSet.allOf(Flag.class);
  private static final Set<Flag> NUMBER_FLAGS =
      EnumSet.of(Flag.SORTABLE, Flag.UNF, Flag.NOINDEX, Flag.INDEXMISSING);
  private static final Set<Flag> VECTOR_FLAGS = EnumSet.of(Flag.INDEXMISSING);
  private static final List<String> AFTER_IDENTIFIER =
      List.of("AS", "TEXT", "TAG", "NUMERIC", "GEO", "VECTOR", "GEOSHAPE");
  private static final List<String> MATCHERS = List.of("dm:en", "dm:fr", "dm:pt", "dm:es");

  private final SchemaArguments in;
  private final KeyType keyType;
  private final Set<Flag> flags = EnumSet.noneOf(Flag.class);

  private FieldParser(SchemaArguments in, KeyType keyType) {
    this.in = in;
    this.keyType = keyType;
  }

  static Field parse(SchemaArguments in, KeyType keyType, int number) {
    return new FieldParser(in, keyType).field(number);
  }

  private Field field(int number) {
    String identifier = in.text("field name");
    String name = in.accept("AS") ? in.text("AS") : identifier;
    FieldType type = type(name);
    if (flags.contains(Flag.NOINDEX) && flags.contains(Flag.INDEXMISSING)) {
      throw SearchErrors.of(
          "Field `" + name + "` cannot be defined with both `NOINDEX` and `INDEXMISSING`");
    }
    if (!flags.contains(Flag.SORTABLE)) {
      flags.remove(Flag.UNF);
    } else if (type instanceof FieldType.Numeric
        || (type instanceof FieldType.Tag tag && tag.caseSensitive())) {
      flags.add(Flag.UNF);
    }
    return new Field(number, identifier, name, type, Collections.unmodifiableSet(flags));
  }

  private FieldType type(String name) {
    if (in.remaining() == 0) {
      throw SearchErrors.of("Field `" + name + "` does not have a type");
    }

    if (in.accept("TEXT")) {
      return text();
    } else if (in.accept("TAG")) {
      return tag();
    } else if (in.accept("NUMERIC")) {
      readFlags(NUMBER_FLAGS);
      return new FieldType.Numeric();
    } else if (in.accept("GEO")) {
      readFlags(NUMBER_FLAGS);
      return new FieldType.Geo();
    } else if (in.accept("GEOSHAPE")) {
      return shape();
    } else if (in.accept("VECTOR")) {
      FieldType vector = VectorParser.parse(in);
      readFlags(VECTOR_FLAGS);
      return vector;
    }
    throw SearchErrors.of("Invalid field type for field `" + name + "`");
  }

  private FieldType shape() {
    readFlags(NUMBER_FLAGS);
    if (in.isAhead(1, "FLAT") || in.isAhead(1, "SPHERICAL")) {
      // node-redis names the option.
      in.accept("COORD_SYSTEM");
    }
    boolean flat = !in.accept("SPHERICAL") && in.accept("FLAT");
    readFlags(NUMBER_FLAGS);
    return new FieldType.GeoShape(!flat);
  }

  private void readMatcher() {
    if (!MATCHERS.contains(in.text("PHONETIC").toLowerCase(Locale.ROOT))) {
      throw SearchErrors.of("Matcher Format: PHONETIC takes one of " + String.join(", ", MATCHERS));
    }
  }

  private FieldType text() {
    boolean phonetic = false;
    double weight = 1;
    boolean noStem = false;
    while (true) {
      readFlags(STRING_FLAGS);
      if (in.accept("NOSTEM")) {
        noStem = true;
      } else if (acceptUnlessField("WEIGHT")) {
        weight = in.number("weight");
      } else if (acceptUnlessField("PHONETIC")) {
        readMatcher();
        phonetic = true;
      } else if (!in.accept("NOSUFFIXTRIE")) {
        return new FieldType.Text(weight, noStem, phonetic);
      }
    }
  }

  private FieldType tag() {
    int separator = keyType == KeyType.HASH ? ',' : FieldType.Tag.NO_SEPARATOR;
    boolean caseSensitive = false;
    while (true) {
      readFlags(STRING_FLAGS);
      if (in.accept("CASESENSITIVE")) {
        caseSensitive = true;
      } else if (acceptUnlessField("SEPARATOR")) {
        separator = separator();
      } else {
        return new FieldType.Tag(separator, caseSensitive);
      }
    }
  }

  private int separator() {
    if (in.remaining() == 0) {
      throw SearchErrors.of("SEPARATOR requires an argument");
    }
    String quoted = in.quote();
    byte[] separator = in.bytes("SEPARATOR").array();
    if (separator.length != 1 || separator[0] < 0) {
      throw SearchErrors.of("Tag separator must be a single character. Got `" + quoted + "`");
    }
    return separator[0] == 0 ? FieldType.Tag.NO_SEPARATOR : separator[0];
  }

  /** Accepts an option, unless the word is the next field: {@code weight NUMERIC}. */
  private boolean acceptUnlessField(String option) {
    return AFTER_IDENTIFIER.stream().noneMatch(word -> in.isAhead(1, word)) && in.accept(option);
  }

  private void readFlags(Set<Flag> allowed) {
    for (Flag flag = in.acceptAny(allowed); flag != null; flag = in.acceptAny(allowed)) {
      flags.add(flag);
    }
  }
}
