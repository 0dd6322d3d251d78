package io.engramdb.node.search.definitions;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.engramdb.node.feature.AuxReader;
import io.engramdb.node.search.definitions.AuxItems.UnknownLayout;
import io.engramdb.node.search.definitions.ImportedIndex.Arguments;
import io.engramdb.snapshot.rdb.ModuleItems;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Reads the index definitions of valkey-search from its AUX record: sections in Protocol Buffers,
 * each followed by supplements with the index's contents, which are rebuilt instead.
 */
final class ValkeySearchRdb {
  private static final int ENCODING = 1;
  private static final int INDEX_SECTION = 1;
  private static final Pattern DEFAULT_PUNCTUATION =
      Pattern.compile(Pattern.quote(",.<>{}[]\"':;!@#$%^&*()-+=~/\\|") + "\\??");

  /** The fields of a message. Their numbers are the ordinals plus one. */
  private enum Section {
    TYPE,
    SUPPLEMENTS,
    SCHEMA
  }

  private enum Schema {
    NAME,
    PREFIXES,
    KEY_TYPE,
    LANGUAGE,
    SCORE,
    ATTRIBUTES,
    STATISTICS,
    DATABASE,
    PUNCTUATION,
    WITH_OFFSETS,
    STOP_WORDS,
    MIN_STEM_SIZE,
    SKIP_INITIAL_SCAN,
    SCORE_FIELD,
    FILTER
  }

  private enum Attribute {
    ALIAS,
    IDENTIFIER,
    INDEX,
    SORTABLE
  }

  private enum Index {
    VECTOR,
    NUMERIC,
    TAG,
    TEXT
  }

  private enum Tag {
    SEPARATOR,
    CASE_SENSITIVE
  }

  private enum Text {
    SUFFIX_TRIE,
    NO_STEM,
    WEIGHT
  }

  private enum Vector {
    DIMENSIONS,
    NORMALIZE,
    METRIC,
    ELEMENT_TYPE,
    INITIAL_CAP,
    HNSW,
    FLAT
  }

  private enum Hnsw {
    M,
    EF_CONSTRUCTION,
    EF_RUNTIME
  }

  // Protocol Buffers reserve 0 for an unspecified value.
  private static final List<String> KEY_TYPES = List.of("HASH", "HASH", "JSON");
  private static final List<String> METRICS = List.of("unknown", "L2", "IP", "COSINE");
  private static final List<String> ELEMENT_TYPES =
      List.of("FLOAT32", "FLOAT32", "FLOAT16", "BFLOAT16");
  private static final List<String> LANGUAGES =
      List.of(
          ("english english french german spanish italian portuguese russian swedish turkish dutch"
                  + " indonesian arabic")
              .split(" ", -1));

  private ValkeySearchRdb() {}

  static void read(int encoding, ModuleItems items, AuxReader.Sink sink) throws IOException {
    AuxItems in = new AuxItems(items);
    try {
      in.number(); // The oldest release that can load the contents.
      for (long left = in.number(); left > 0; left--) {
        Message section = Message.parse(ByteString.copyFrom(in.string()));
        if (section.number(Section.TYPE) == INDEX_SECTION) {
          readIndex(encoding, section.message(Section.SCHEMA), sink);
        }
        for (long supplements = section.number(Section.SUPPLEMENTS);
            supplements > 0;
            supplements--) {
          in.string();
          while (in.string().length > 0) {
            // An empty chunk ends the supplement.
          }
        }
      }
    } catch (UnknownLayout lost) {
      sink.warn(
          String.format(
              Locale.ROOT,
              "skipped the remaining indexes of valkey-search (encoding %d): %s",
              encoding,
              lost.getMessage()));
    }
  }

  private static void readIndex(int encoding, Message schema, AuxReader.Sink sink)
      throws IOException {
    byte[] name = schema.string(Schema.NAME);
    ImportedIndex index = new ImportedIndex(name);
    try {
      if (encoding != ENCODING) {
        throw new UnknownLayout("valkey-search's encoding " + encoding + " is not supported");
      }
      boolean hasText = false;
      for (ByteString encoded : schema.strings(Schema.ATTRIBUTES)) {
        Message attribute = Message.parse(encoded);
        readField(attribute, index.fields);
        hasText |= attribute.message(Attribute.INDEX).has(Index.TEXT);
      }
      readOptions(schema, hasText, index.options);
      index.deliver(schema.number(Schema.DATABASE), sink);
    } catch (UnknownLayout unknown) {
      sink.warn(ImportedIndex.skipped(name, String.valueOf(unknown.getMessage())));
    }
  }

  private static void readOptions(Message schema, boolean hasText, Arguments out) {
    out.add("ON");
    out.addNamed(schema.number(Schema.KEY_TYPE), KEY_TYPES);
    out.add("LANGUAGE");
    out.addNamed(schema.number(Schema.LANGUAGE), LANGUAGES);
    addList("PREFIX", schema.strings(Schema.PREFIXES), out);
    if (hasText) {
      addList("STOPWORDS", schema.strings(Schema.STOP_WORDS), out);
      long minStemSize = schema.number(Schema.MIN_STEM_SIZE);
      out.addIf(minStemSize > 0, "MINSTEMSIZE", minStemSize);
      byte[] punctuation = schema.string(Schema.PUNCTUATION);
      out.addIf(!isDefaultPunctuation(punctuation), "PUNCTUATION", punctuation);
    }
    for (int bits : schema.field(Schema.SCORE).getFixed32List()) {
      out.add("SCORE", Float.intBitsToFloat(bits));
    }
    for (Schema option : List.of(Schema.SCORE_FIELD, Schema.FILTER)) {
      out.addIf(schema.string(option).length > 0, option, schema.string(option));
    }
  }

  /** valkey-search stores its default, which then stands for Engram's, as it does in FT.CREATE. */
  private static boolean isDefaultPunctuation(byte[] punctuation) {
    return punctuation.length == 0
        || DEFAULT_PUNCTUATION
            .matcher(new String(punctuation, StandardCharsets.ISO_8859_1))
            .matches();
  }

  private static void addList(String option, List<ByteString> values, Arguments out) {
    out.add(option, values.size());
    values.forEach(value -> out.add(value.toByteArray()));
  }

  private static void readField(Message attribute, Arguments out) throws UnknownLayout {
    out.add(attribute.string(Attribute.IDENTIFIER));
    byte[] alias = attribute.string(Attribute.ALIAS);
    out.addIf(alias.length > 0, "AS", alias);
    Message index = attribute.message(Attribute.INDEX);
    if (index.has(Index.VECTOR)) {
      readVector(index.message(Index.VECTOR), out);
      return;
    }
    if (index.has(Index.NUMERIC)) {
      out.add("NUMERIC");
    } else if (index.has(Index.TAG)) {
      Message tag = index.message(Index.TAG);
      out.add("TAG");
      out.addIf(tag.has(Tag.SEPARATOR), "SEPARATOR", tag.string(Tag.SEPARATOR));
      out.addIf(tag.number(Tag.CASE_SENSITIVE) != 0, "CASESENSITIVE");
    } else if (index.has(Index.TEXT)) {
      Message text = index.message(Index.TEXT);
      out.add("TEXT");
      out.addIf(text.number(Text.SUFFIX_TRIE) != 0, "WITHSUFFIXTRIE");
      out.addIf(text.number(Text.NO_STEM) != 0, "NOSTEM");
      for (long bits : text.field(Text.WEIGHT).getFixed64List()) {
        out.add("WEIGHT", Double.longBitsToDouble(bits));
      }
    } else {
      throw new UnknownLayout("it has a field of an unknown type");
    }
    out.addIf(attribute.number(Attribute.SORTABLE) != 0, "SORTABLE");
  }

  private static void readVector(Message vector, Arguments out) throws UnknownLayout {
    if (vector.has(Vector.HNSW)) {
      Message graph = vector.message(Vector.HNSW);
      out.add("VECTOR", "HNSW", 12);
      for (Hnsw parameter : Hnsw.values()) {
        out.add(parameter, graph.number(parameter));
      }
    } else if (vector.has(Vector.FLAT)) {
      out.add("VECTOR", "FLAT", 6);
    } else {
      throw new UnknownLayout("only FLAT and HNSW are supported");
    }
    out.add("DIM", vector.number(Vector.DIMENSIONS), "TYPE");
    out.addNamed(vector.number(Vector.ELEMENT_TYPE), ELEMENT_TYPES);
    out.add("DISTANCE_METRIC");
    out.addNamed(vector.number(Vector.METRIC), METRICS);
  }

  /** A message without a generated class. An absent field is zero or empty. */
  private record Message(UnknownFieldSet fields) {
    private static final int MAX_BYTES = 4 << 20;

    static Message parse(ByteString encoded) throws UnknownLayout {
      if (encoded.size() > MAX_BYTES) {
        throw new UnknownLayout("a section is too large");
      }
      try {
        return new Message(UnknownFieldSet.parseFrom(encoded));
      } catch (InvalidProtocolBufferException e) {
        throw new UnknownLayout("its record has an unknown layout");
      }
    }

    @SuppressWarnings("EnumOrdinal")
    UnknownFieldSet.Field field(Enum<?> name) {
      return fields.getField(name.ordinal() + 1);
    }

    long number(Enum<?> name) {
      List<Long> values = field(name).getVarintList();
      return values.isEmpty() ? 0 : values.getLast();
    }

    List<ByteString> strings(Enum<?> name) {
      return field(name).getLengthDelimitedList();
    }

    boolean has(Enum<?> name) {
      return !strings(name).isEmpty();
    }

    byte[] string(Enum<?> name) {
      return has(name) ? strings(name).getLast().toByteArray() : new byte[0];
    }

    Message message(Enum<?> name) throws UnknownLayout {
      return parse(has(name) ? strings(name).getLast() : ByteString.EMPTY);
    }
  }
}
