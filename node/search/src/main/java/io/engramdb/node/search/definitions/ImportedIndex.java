package io.engramdb.node.search.definitions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.CatalogRow;
import io.engramdb.node.feature.AuxReader;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Synonyms;
import io.engramdb.node.search.schema.SchemaParser;
import io.engramdb.node.search.schema.StoredDefinition;
import io.engramdb.node.search.text.CaseFolding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An index of another server, rebuilt as the arguments of FT.CREATE. So an import accepts and
 * refuses exactly what a client could create.
 */
final class ImportedIndex {
  /** With URL encoding, the stored form then fits into a catalog entry. */
  private static final int MAX_BYTES = 320 << 10;

  private static final int MAX_ENTRY_BYTES = 1000 << 10;
  private static final int MAX_SHOWN_BYTES = 128;

  /** A list of arguments. It counts against the size of the whole definition. */
  final class Arguments {
    private final List<byte[]> words = new ArrayList<>();

    /** Adds arrays as they are, and anything else as its text. */
    void add(Object... values) {
      for (Object value : values) {
        byte[] word = value instanceof byte[] bytes ? bytes : value.toString().getBytes(UTF_8);
        sizeBytes += word.length + 1L;
        if (sizeBytes <= MAX_BYTES) {
          words.add(word);
        }
      }
    }

    void addIf(boolean condition, Object... values) {
      if (condition) {
        add(values);
      }
    }

    /** Adds the name that another server stores as this number. */
    void addNamed(long number, List<String> names) {
      add(number >= 0 && number < names.size() ? names.get((int) number) : "unknown");
    }
  }

  final Arguments options = new Arguments();
  final Arguments fields = new Arguments();
  final Arguments aliases = new Arguments();
  private final Map<Bytes, Set<Bytes>> synonyms = new LinkedHashMap<>();
  private final byte[] name;
  private long synonymBytes;
  private boolean skipsSynonyms;
  private long sizeBytes;

  ImportedIndex(byte[] name) {
    this.name = name;
  }

  void addSynonym(byte[] group, byte[] term) {
    synonymBytes += term.length + 1L;
    skipsSynonyms |=
        synonymBytes > SynonymCommands.MAX_BYTES || group.length > SynonymCommands.MAX_ID_BYTES;
    if (!skipsSynonyms) {
      synonyms
          .computeIfAbsent(Bytes.wrap(group), _ -> new LinkedHashSet<>())
          .add(CaseFolding.fold(Bytes.wrap(term)));
    }
  }

  /** Names an index in a message. */
  static String describe(byte[] name) {
    return "the index " + printable(name, MAX_SHOWN_BYTES);
  }

  static String skipped(byte[] name, String reason) {
    return "skipped " + describe(name) + ": " + reason;
  }

  static String reason(CommandError error) {
    return printable(error.line(), 4 * MAX_SHOWN_BYTES).replaceFirst("^ERR ", "");
  }

  static String printable(byte[] name) {
    return printable(name, MAX_SHOWN_BYTES);
  }

  private static String printable(byte[] text, int maxBytes) {
    String start = new String(text, 0, Math.min(text.length, maxBytes), UTF_8);
    return start.replaceAll("\\p{Cc}", "?")
        + (text.length > maxBytes ? "...#" + Integer.toHexString(Bytes.wrap(text).hashCode()) : "");
  }

  /** Passes on the definition, or a warning that says why it cannot be imported. */
  void deliver(long database, AuxReader.Sink sink) throws IOException {
    if (sizeBytes > MAX_BYTES) {
      sink.warn(skipped(name, "its definition is too large"));
      return;
    }
    try {
      sink.define(convert(database));
      if (skipsSynonyms) {
        sink.warn("skipped the synonyms of " + describe(name) + ": they are too large");
      }
    } catch (CommandError refused) {
      sink.warn(skipped(name, reason(refused)));
    }
  }

  private AuxReader.Definition convert(long database) {
    List<byte[]> create = new ArrayList<>(List.of(ascii("FT._CREATEIFNX"), name));
    create.addAll(options.words);
    create.add(ascii("SCHEMA"));
    create.addAll(fields.words);
    List<byte[][]> commands = new ArrayList<>();
    commands.add(create.toArray(byte[][]::new));
    // Shards that are seeded separately must agree on the id.
    long id = Integer.toUnsignedLong(Bytes.wrap(name).hashCode());
    IndexDefinition index =
        withSynonyms(SchemaParser.create(Args.of(commands.getFirst()), id), commands);
    List<CatalogRow> rows = new ArrayList<>();
    rows.add(
        CatalogRow.unordered(
            Definitions.INDEXES.name(), index.name(), StoredDefinition.encode(index)));
    for (byte[] alias : aliases.words) {
      commands.add(new byte[][] {ascii("FT._ALIASADDIFNX"), alias, name});
      String aliasName = SchemaParser.newName(Args.of(commands.getLast()), 1);
      rows.add(CatalogRow.unordered(Definitions.ALIASES.name(), aliasName, Alias.to(index)));
    }
    return new AuxReader.Definition(describe(name), database, rows, commands);
  }

  /** Adds the synonyms in both forms, unless they do not fit. */
  private IndexDefinition withSynonyms(IndexDefinition index, List<byte[][]> commands) {
    Synonyms all = Synonyms.of(synonyms);
    int bytes = all.stored().length();
    skipsSynonyms |= bytes > SynonymCommands.MAX_BYTES || bytes + 3 * sizeBytes > MAX_ENTRY_BYTES;
    if (skipsSynonyms || all.isEmpty()) {
      return index;
    }
    List<byte[]> merge = new ArrayList<>(List.of(ascii("FT._SYNMERGE"), name));
    synonyms.forEach(
        (group, terms) ->
            terms.forEach(term -> merge.addAll(List.of(group.array(), term.array()))));
    commands.add(merge.toArray(byte[][]::new));
    return index.withSynonyms(all);
  }

  static byte[] ascii(String word) {
    return Bytes.utf8(word).array();
  }
}
