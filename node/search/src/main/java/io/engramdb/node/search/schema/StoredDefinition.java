package io.engramdb.node.search.schema;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.Synonyms;
import io.engramdb.node.search.model.TextOptions;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A definition as the text of a catalog entry: URL-encoded tokens with a space between them. Every
 * format starts with its number and the index's id. In format 1, the other components of {@link
 * IndexDefinition} follow in their order, with all defaults filled in. A list starts with its
 * length, and an optional value is a list of at most one.
 *
 * <p>Format 2 adds the text options, the synonyms and PHONETIC, which format 1 omits. Only a
 * definition with an {@linkplain IndexDefinition#extendedOption extended option} has it.
 */
public final class StoredDefinition {
  private static final String FORMAT = "1";
  private static final String EXTENDED_FORMAT = "2";

  private StoredDefinition() {}

  public static String encode(IndexDefinition index) {
    boolean extended = index.extendedOption() != null;
    Writer out = new Writer();
    out.add(extended ? EXTENDED_FORMAT : FORMAT, index.id(), index.keyType());
    out.list(index.prefixes(), out::bytes);
    out.optional(index.filter(), out::add);
    out.add(index.language());
    out.optional(index.languageField(), out::add);
    out.add(index.score());
    out.optional(index.scoreField(), out::add);
    out.optional(index.stopWords(), words -> out.list(words, out::add));
    out.list(index.options().stream().sorted().toList(), out::add);
    if (extended) {
      out.add(index.text().minStemBytes(), index.text().punctuation());
      out.tokens.add(index.synonyms().stored());
    }
    out.list(index.fields(), field -> out.field(field, extended));
    return out.tokens.toString();
  }

  /** Returns null if the text is damaged, or uses something of a later release. */
  public static @Nullable IndexDefinition decode(String name, String stored) {
    Reader in = new Reader(Arrays.asList(stored.split(" ", -1)).iterator());
    try {
      String format = in.text();
      in.extended = format.equals(EXTENDED_FORMAT);
      if (!in.extended && !format.equals(FORMAT)) {
        return null;
      }
      IndexDefinition index = in.definition(name);
      SchemaParser.checkPathsAndFilter(index);
      return in.tokens.hasNext() || index.prefixes().isEmpty() ? null : index;
    } catch (IllegalArgumentException | NoSuchElementException | CommandError unreadable) {
      return null;
    }
  }

  /** Returns the id in decimal, from a text of any format. */
  public static String idOf(String stored) {
    int start = stored.indexOf(' ') + 1;
    return stored.substring(start, Math.max(start, stored.indexOf(' ', start)));
  }

  private static final class Writer {
    final StringJoiner tokens = new StringJoiner(" ");

    void bytes(Bytes value) {
      tokens.add(URLEncoder.encode(new String(value.array(), ISO_8859_1), ISO_8859_1));
    }

    void add(Object... values) {
      for (Object value : values) {
        bytes(Bytes.utf8(value.toString()));
      }
    }

    <T> void list(Collection<T> values, Consumer<T> write) {
      add(values.size());
      values.forEach(write);
    }

    <T> void optional(@Nullable T value, Consumer<T> write) {
      list(value == null ? List.<T>of() : List.of(value), write);
    }

    void field(Field field, boolean extended) {
      add(field.identifier(), field.name());
      switch (field.type()) {
        case FieldType.Text text -> {
          add("TEXT", text.weight(), text.noStem());
          if (extended) {
            add(text.phonetic());
          }
        }
        case FieldType.Tag tag -> add("TAG", tag.separator(), tag.caseSensitive());
        case FieldType.Numeric _ -> add("NUMERIC");
        case FieldType.Geo _ -> add("GEO");
        case FieldType.GeoShape shape -> add("GEOSHAPE", shape.spherical());
        case FieldType.Vector vector -> {
          add("VECTOR", vector.algorithm(), vector.elementType(), vector.dimensions());
          add(vector.metric(), vector.m(), vector.efConstruction(), vector.efRuntime());
        }
      }
      list(field.flags().stream().sorted().toList(), this::add);
    }
  }

  private static final class Reader {
    final Iterator<String> tokens;
    boolean extended;
    private int fieldCount;

    Reader(Iterator<String> tokens) {
      this.tokens = tokens;
    }

    IndexDefinition definition(String name) {
      return new IndexDefinition(
          name,
          Long.parseLong(text()),
          IndexDefinition.KeyType.valueOf(text()),
          list(this::bytes),
          optional(this::text),
          Language.valueOf(text()),
          optional(this::text),
          Double.parseDouble(text()),
          optional(this::text),
          optional(() -> list(this::text)),
          constants(IndexDefinition.Option.class),
          extended ? new TextOptions(integer(), text()) : TextOptions.DEFAULT,
          extended ? new Synonyms(tokens.next()) : Synonyms.NONE,
          list(() -> new Field(fieldCount++, text(), text(), type(), constants(Field.Flag.class))));
    }

    private FieldType type() {
      return switch (text()) {
        case "TEXT" -> new FieldType.Text(Double.parseDouble(text()), flag(), extended && flag());
        case "TAG" -> new FieldType.Tag(integer(), flag());
        case "NUMERIC" -> new FieldType.Numeric();
        case "GEO" -> new FieldType.Geo();
        case "GEOSHAPE" -> new FieldType.GeoShape(flag());
        case "VECTOR" ->
            new FieldType.Vector(
                FieldType.Algorithm.valueOf(text()),
                FieldType.ElementType.valueOf(text()),
                integer(),
                FieldType.Metric.valueOf(text()),
                integer(),
                integer(),
                integer());
        default -> throw new IllegalArgumentException("unknown field type");
      };
    }

    private Bytes bytes() {
      return Bytes.wrap(URLDecoder.decode(tokens.next(), ISO_8859_1).getBytes(ISO_8859_1));
    }

    String text() {
      return bytes().toString();
    }

    private int integer() {
      return Integer.parseInt(text());
    }

    private boolean flag() {
      return Boolean.parseBoolean(text());
    }

    private <T> List<T> list(Supplier<T> read) {
      List<T> values = new ArrayList<>();
      for (int left = integer(); left > 0; left--) {
        values.add(read.get());
      }
      return List.copyOf(values);
    }

    private <T> @Nullable T optional(Supplier<T> read) {
      return integer() == 0 ? null : read.get();
    }

    private <E extends Enum<E>> Set<E> constants(Class<E> type) {
      Set<E> constants = EnumSet.noneOf(type);
      constants.addAll(list(() -> Enum.valueOf(type, text())));
      return Collections.unmodifiableSet(constants);
    }
  }
}
