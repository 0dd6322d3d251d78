package io.engramdb.node.search.definitions;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.feature.AuxReader;
import io.engramdb.node.search.definitions.AuxItems.UnknownLayout;
import io.engramdb.node.search.definitions.ImportedIndex.Arguments;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleData.Item;
import io.engramdb.snapshot.rdb.ModuleItems;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the index definitions of RediSearch 2.8 to 8.8 from its AUX record. */
final class RediSearchRdb {
  private static final int OLDEST_ENCODING = 23;
  private static final int WITH_INDEX_ALL = 24;
  private static final int WITH_EPSILON = 25;
  private static final int NEWEST_ENCODING = 26;

  // The flags of an index.
  private static final int OFFSETS = 0x1;
  private static final int FIELD_FLAGS = 0x2;
  private static final int STOP_WORDS = 0x8;
  private static final int FREQUENCIES = 0x10;
  private static final int BYTE_OFFSETS = 0x40;
  private static final int SYNONYMS = 0x100;
  private static final int TEMPORARY = 0x200;

  // The types of a field.
  private static final int TEXT = 1;
  private static final int NUMERIC = 2;
  private static final int GEO = 4;
  private static final int TAG = 8;
  private static final int VECTOR = 16;
  private static final int GEOSHAPE = 32;

  // The options of a field.
  private static final int SORTABLE = 0x1;
  private static final int NOSTEM = 0x2;
  private static final int NOINDEX = 0x4;
  private static final int PHONETIC = 0x8;
  private static final int UNF = 0x20;
  private static final int SUFFIX_TRIE = 0x40;
  private static final int INDEX_EMPTY = 0x100;
  private static final int INDEX_MISSING = 0x200;

  // The algorithms of a vector field. HNSW is stored as the inner algorithm of TIERED.
  private static final int FLAT = 0;
  private static final int HNSW = 1;
  private static final int TIERED = 2;

  private static final List<String> ELEMENT_TYPES =
      List.of("FLOAT32", "FLOAT64", "BFLOAT16", "FLOAT16", "INT8", "UINT8");
  private static final List<String> METRICS = List.of("L2", "IP", "COSINE");
  private static final List<String> LANGUAGES =
      List.of(
          ("english arabic basque catalan chinese danish dutch finnish french german greek hindi"
                  + " hungarian italian indonesian irish lithuanian nepali norwegian portuguese"
                  + " romanian russian spanish swedish tamil turkish armenian serbian yiddish")
              .split(" ", -1));

  private final AuxItems in;
  private final int encoding;
  private final AuxReader.Sink sink;

  private RediSearchRdb(ModuleItems items, int encoding, AuxReader.Sink sink) {
    this.in = new AuxItems(items);
    this.encoding = encoding;
    this.sink = sink;
  }

  static void readIndexes(int encoding, ModuleItems items, AuxReader.Sink sink) throws IOException {
    NameFinder names = new NameFinder(items);
    RediSearchRdb reader = new RediSearchRdb(names, encoding, sink);
    long left = 1;
    try {
      for (left = reader.in.number(); left > 0; left--) {
        if (encoding < OLDEST_ENCODING || encoding > NEWEST_ENCODING) {
          throw new UnknownLayout("RediSearch's encoding " + encoding + " is not supported");
        }
        names.current = Bytes.wrap(reader.text());
        reader.readIndex(names.current.array());
        names.reset();
      }
    } catch (UnknownLayout lost) {
      // Indexes have no length, so the later ones cannot be read either.
      String reason = String.valueOf(lost.getMessage());
      Set<Bytes> skipped = names.findRemaining();
      for (Bytes name : skipped) {
        boolean follows = names.current != null && !name.equals(names.current);
        sink.warn(
            ImportedIndex.skipped(name.array(), follows ? "it follows an unreadable one" : reason));
      }
      if (left > skipped.size()) {
        sink.warn("skipped " + (left - skipped.size()) + " indexes of unknown names: " + reason);
      }
    }
  }

  private void readIndex(byte[] name) throws IOException, UnknownLayout {
    ImportedIndex index = new ImportedIndex(name);
    long flags = in.number();
    for (long left = in.number(); left > 0; left--) {
      readField(index.fields);
    }
    Arguments options = index.options;
    options.addIf((flags & TEMPORARY) != 0, "TEMPORARY");
    options.addIf((flags & OFFSETS) == 0, "NOOFFSETS");
    options.addIf((flags & BYTE_OFFSETS) == 0, "NOHL");
    options.addIf((flags & FIELD_FLAGS) == 0, "NOFIELDS");
    options.addIf((flags & FREQUENCIES) == 0, "NOFREQS");
    readRule(options);
    if ((flags & STOP_WORDS) != 0) {
      readList("STOPWORDS", options);
    }
    if ((flags & SYNONYMS) != 0) {
      readSynonyms(index);
    }
    in.number(); // The timeout of a temporary index.
    for (long left = in.number(); left > 0; left--) {
      index.aliases.add(text());
    }
    index.deliver(0, sink);
  }

  private void readField(Arguments out) throws IOException, UnknownLayout {
    byte[] name = text();
    out.add(in.number() == 0 ? name : text(), "AS", name);
    long type = in.number();
    long options = in.number();
    in.number(); // The position among the sortable fields.
    switch (Math.clamp(type, 0, Integer.MAX_VALUE)) {
      case TEXT -> {
        in.number();
        out.add("TEXT", "WEIGHT", in.real());
        out.addIf((options & NOSTEM) != 0, "NOSTEM");
        out.addIf((options & PHONETIC) != 0, "PHONETIC", "dm:en");
      }
      case TAG -> {
        out.add("TAG");
        out.addIf((in.number() & 1) != 0, "CASESENSITIVE");
        out.add("SEPARATOR", in.string());
      }
      case NUMERIC -> out.add("NUMERIC");
      case GEO -> out.add("GEO");
      case VECTOR -> readVector(out);
      case GEOSHAPE -> out.add("GEOSHAPE", in.number() == 0 ? "FLAT" : "SPHERICAL");
      default -> throw new UnknownLayout("it has a field of an unknown type");
    }
    boolean strings = type == TEXT || type == TAG;
    out.addIf(type != VECTOR && (options & SORTABLE) != 0, "SORTABLE");
    out.addIf(type != VECTOR && (options & UNF) != 0, "UNF");
    out.addIf(type != VECTOR && (options & NOINDEX) != 0, "NOINDEX");
    out.addIf(strings && (options & SUFFIX_TRIE) != 0, "WITHSUFFIXTRIE");
    out.addIf(strings && (options & INDEX_EMPTY) != 0, "INDEXEMPTY");
    out.addIf((options & INDEX_MISSING) != 0, "INDEXMISSING");
  }

  private void readVector(Arguments out) throws IOException, UnknownLayout {
    in.number(); // The size of a vector.
    long algorithm = in.number();
    boolean graph = algorithm != FLAT;
    if (graph) {
      if (algorithm != TIERED || in.number() != HNSW) {
        throw new UnknownLayout("only FLAT and HNSW are supported, and not SVS-VAMANA");
      }
      in.number(); // A threshold for background work.
    }
    out.add("VECTOR", graph ? "HNSW" : "FLAT", graph ? 12 : 6, "TYPE");
    out.addNamed(in.number(), ELEMENT_TYPES);
    out.add("DIM", in.number(), "DISTANCE_METRIC");
    out.addNamed(in.number(), METRICS);
    in.number(); // Whether the path has several values.
    if (encoding < WITH_EPSILON) {
      in.number(); // INITIAL_CAP
      if (!graph) {
        in.number(); // BLOCK_SIZE
      }
    }
    if (graph) {
      out.add("M", in.number(), "EF_CONSTRUCTION", in.number(), "EF_RUNTIME", in.number());
      if (encoding >= WITH_EPSILON) {
        in.real();
      }
    }
  }

  private void readRule(Arguments out) throws IOException, UnknownLayout {
    out.add("ON", text());
    readList("PREFIX", out);
    for (String option : List.of("FILTER", "LANGUAGE_FIELD", "SCORE_FIELD", "PAYLOAD_FIELD")) {
      if (in.number() != 0) {
        byte[] value = text();
        // Early releases of RediSearch stored this default.
        out.addIf(!Arrays.equals(value, ImportedIndex.ascii("__payload")), option, value);
      }
    }
    out.add("SCORE", in.real(), "LANGUAGE");
    out.addNamed(in.number(), LANGUAGES);
    if (encoding >= WITH_INDEX_ALL) {
      in.number();
    }
  }

  private void readList(String option, Arguments out) throws IOException, UnknownLayout {
    long count = in.number();
    out.add(option, count);
    for (long i = 0; i < count; i++) {
      out.add(text());
    }
  }

  /** Each term is followed by the ids of its groups. */
  private void readSynonyms(ImportedIndex index) throws IOException, UnknownLayout {
    for (long terms = in.number(); terms > 0; terms--) {
      byte[] term = text();
      for (long groups = in.number(); groups > 0; groups--) {
        index.addSynonym(text(), term);
      }
    }
  }

  private byte[] text() throws IOException, UnknownLayout {
    return withoutNul(in.string());
  }

  static byte[] withoutNul(byte[] text) {
    boolean terminated = text.length > 0 && text[text.length - 1] == 0;
    return terminated ? Arrays.copyOf(text, text.length - 1) : text;
  }

  /**
   * Passes items on, and notes the names of indexes without knowing the layout, for warnings. Only
   * an index starts with a string, flags above 1, a positive count and another string.
   */
  private static final class NameFinder implements ModuleItems {
    private static final int PATTERN_ITEMS = 4;
    private static final int MAX_NAMES = 10_000;
    private static final int MAX_NAME_BYTES = 1024;

    private final ModuleItems items;
    private final List<Item> recent = new ArrayList<>();
    private final Set<Bytes> found = new LinkedHashSet<>();

    /** The index that is being read. */
    @Nullable Bytes current;

    NameFinder(ModuleItems items) {
      this.items = items;
    }

    @Override
    public @Nullable Item next() throws IOException {
      Item item = items.next();
      if (item != null) {
        recent.add(item);
      }
      if (recent.size() == PATTERN_ITEMS
          && recent.removeFirst() instanceof ModuleData.Blob name
          && recent.get(0) instanceof ModuleData.Int64 flags
          && recent.get(1) instanceof ModuleData.Int64 fields
          && item instanceof ModuleData.Blob
          && flags.value() > 1
          && fields.value() > 0
          && name.bytes().length <= MAX_NAME_BYTES
          && found.size() < MAX_NAMES) {
        found.add(Bytes.wrap(withoutNul(name.bytes())));
      }
      return item;
    }

    /** Forgets an index that was read. */
    void reset() {
      current = null;
      recent.clear();
      found.clear();
    }

    Set<Bytes> findRemaining() throws IOException {
      if (current != null) {
        found.add(current);
      }
      while (next() != null) {
        // Reading an item notes the names.
      }
      return found;
    }
  }
}
