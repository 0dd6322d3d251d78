package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.columns.Saveable;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.ContentNeeds;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.Hits;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.model.Value;
import io.engramdb.node.search.text.AnalyzedText;
import io.engramdb.node.search.text.TextIndex;
import io.engramdb.node.search.text.Vocabulary;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * One index of one shard. It has no lock, and its methods need three kinds of access:
 *
 * <ul>
 *   <li>{@link #put}, {@link #remove}, {@link #extend}, the loading methods and {@link
 *       #finishLoading} need it exclusively. One thread, the <em>writer</em>, calls them.
 *   <li>{@link #prepare}, {@link #link} and the saving methods run on the writer, beside readers.
 *   <li>{@link #definition} and {@link #estimateBytes} run on any thread at any time.
 * </ul>
 *
 * <p>All other methods only read. Where they take visible slots, null stands for all slots, and the
 * documents of other slots are neither found nor counted.
 */
public final class Index {
  /** As the limit of a selection without SORTBY and KNN, it saves the sorting of the hits. */
  public static final int ALL_IN_ANY_ORDER = Integer.MAX_VALUE;

  /** A row of the document table with a key of ordinary length. */
  private static final int DOCUMENT_BYTES = 80;

  private static final int OBJECT_BYTES = 512;

  private final DocumentTable table;
  private final TextIndex text;
  private volatile IndexDefinition definition;
  private volatile Fields fields;
  private DocumentRules rules;

  /** The documents of a loaded image that no change has concerned yet. */
  private BitSet unconfirmed = new BitSet();

  private long failures;
  private IndexStatistics.@Nullable Failure lastFailure;

  /**
   * Creates an empty index.
   *
   * @throws CommandError if the definition has an invalid path or filter
   */
  public Index(IndexDefinition definition) {
    this.definition = definition;
    rules = new DocumentRules(definition);
    table = new DocumentTable(definition);
    fields = new Fields(definition, null);
    text = new TextIndex(definition);
  }

  /**
   * Adds the fields that FT.ALTER has appended. A document has them once it is put again. What was
   * prepared before must have been put.
   */
  public void extend(IndexDefinition extended) {
    rules = new DocumentRules(extended);
    fields = new Fields(extended, fields);
    text.extend(extended);
    definition = extended;
  }

  public IndexDefinition definition() {
    return definition;
  }

  /** What {@link #prepare} reads of a document. */
  public static ContentNeeds needs(IndexDefinition definition) {
    if (definition.keyType() == KeyType.JSON) {
      return ContentNeeds.ALL;
    }
    Stream<Bytes> read =
        Stream.concat(
            definition.fields().stream().map(field -> Bytes.utf8(field.identifier())),
            new DocumentRules(definition).identifiers().stream());
    return ContentNeeds.of(read.distinct().toList());
  }

  /**
   * Parses a document. No content makes it throw.
   *
   * @param sharesValues whether the long values of a hash are the keyspace's own arrays, which the
   *     index may then refer to without counting their memory
   */
  public PreparedDocument prepare(Bytes key, Content content, boolean sharesValues) {
    try {
      if (!hasKeyType(content) || !rules.admits(key, content)) {
        return new PreparedDocument(key, null, null);
      }
      FieldIndex.@Nullable Change[] changes = fields.prepare(content, sharesValues);
      AnalyzedText words =
          text.analyze(
              field -> changes[field] instanceof TextField.Texts texts ? texts.values() : List.of(),
              rules.language(content));
      String problem = rules.languageProblem(content);
      for (FieldIndex.Change change : changes) {
        if (change instanceof FieldIndex.Incomplete incomplete) {
          problem = incomplete.problem();
        }
      }
      return new PreparedDocument(
          key,
          new PreparedDocument.Parsed(
              changes,
              words,
              rules.score(content),
              // A problem is reported again after a restart.
              problem == null ? Fingerprints.of(content, changes.length) : Fingerprints.UNKNOWN),
          problem == null ? null : new IndexStatistics.Failure(problem, key));
    } catch (InvalidValueException | CommandError invalid) {
      String message = String.valueOf(invalid.getMessage());
      return new PreparedDocument(key, null, new IndexStatistics.Failure(message, key));
    }
  }

  /**
   * Takes note of a change while a loaded image is compared with the keys, in the order in which
   * the changes will be put or removed.
   *
   * @param content null if the key leaves the index
   * @return the document, if the image has it in this state and it needs no parsing
   */
  public @Nullable PreparedDocument confirm(
      Bytes key, @Nullable Content content, boolean sharesValues) {
    int document = unconfirmed.isEmpty() ? Dictionary.ABSENT : table.find(key);
    if (document == Dictionary.ABSENT || !unconfirmed.get(document)) {
      return null;
    }
    unconfirmed.clear(document);
    long saved = table.fingerprint(document);
    if (content == null
        || saved == Fingerprints.UNKNOWN
        || saved != Fingerprints.of(content, definition.fields().size())) {
      return null;
    }
    var unchanged =
        new PreparedDocument.Unchanged(document, fields.prepareUnsaved(content, sharesValues));
    return new PreparedDocument(key, unchanged, null);
  }

  /** About the heap that a document adds if its key is new. It parses no values. */
  public long estimateBytes(Content content, boolean sharesValues) {
    try {
      return hasKeyType(content) ? DOCUMENT_BYTES + fields.estimateBytes(content, sharesValues) : 0;
    } catch (InvalidValueException | CommandError excluded) {
      return 0;
    }
  }

  /** The heap that {@link #prepare} needs for a moment to validate shapes. */
  public long shapeCheckBytes(Content content) {
    try {
      return fields.hasShapes() && hasKeyType(content) ? fields.shapeCheckBytes(content) : 0;
    } catch (InvalidValueException | CommandError excluded) {
      return 0;
    }
  }

  /**
   * Adds or replaces a document, or removes it if it is {@linkplain PreparedDocument#isIndexed not
   * indexed}.
   *
   * @param version is returned in the document's hits
   */
  public void put(PreparedDocument prepared, int slot, long version) {

    if (prepared.failure() != null) {
      failures++;
      lastFailure = prepared.failure();
    }
    switch (prepared.parsed()) {
      case null -> remove(prepared.key());
      case PreparedDocument.Unchanged(int document, List<FieldIndex.Change> changes) -> {
        table.confirm(document, slot, version);
        changes.forEach(change -> change.applyTo(document));
      }
      case PreparedDocument.Parsed parsed -> {
        int document = table.put(prepared.key(), slot, version, parsed.score, parsed.fingerprint);
        fields.put(document, parsed.changes);
        text.put(document, parsed.text);
      }
    }
  }

  /** Returns whether the key was indexed. */
  public boolean remove(Bytes key) {
    int document = table.find(key);
    if (document == Dictionary.ABSENT) {
      return false;
    }
    remove(document);
    return true;
  }

  private void remove(int document) {
    text.remove(document);
    fields.remove(document);
    table.remove(document);
  }

  public boolean contains(Bytes key) {
    return table.find(key) != Dictionary.ABSENT;
  }

  /** The documents of all slots. */
  public int size() {
    return table.size();
  }

  /**
   * Links one vector into its graph, or makes a few repairs.
   *
   * @return false if there was nothing to do
   */
  public boolean link() {
    VectorField chosen = null;
    for (VectorField field : fields.vectorFields()) {
      if (field.vectors().needsLinking()
          && (chosen == null
              || field.vectors().unlinkedCount() > chosen.vectors().unlinkedCount())) {
        chosen = field;
      }
    }
    if (chosen != null) {
      chosen.vectors().link();
    }
    return chosen != null;
  }

  /** Whether {@link #link} has work, which may be repairs alone. */
  public boolean needsLinking() {
    for (VectorField field : fields.vectorFields()) {
      if (field.vectors().needsLinking()) {
        return true;
      }
    }
    return false;
  }

  /** The vectors that searches still find by scanning. */
  public int unlinkedCount() {
    int count = 0;
    for (VectorField field : fields.vectorFields()) {
      count += field.vectors().unlinkedCount();
    }
    return count;
  }

  /** Grows whenever a graph changes. */
  public long linkCount() {
    long count = 0;
    for (VectorField field : fields.vectorFields()) {
      count += field.vectors().linkCount();
    }
    return count;
  }

  /**
   * Returns the first hits in the order of {@link HitOrder}, except for {@link #ALL_IN_ANY_ORDER}.
   * They stay valid when the index changes, and their memory stays reserved.
   *
   * @throws CommandError if the budget is exhausted, or a query's vector is invalid
   */
  public Hits select(Selection selection, @Nullable SlotSet visibleSlots, QueryBudget budget) {
    budget.checkTime();
    try (Meter meter = new Meter(budget)) {
      RoaringBitmap visible = table.visible(visibleSlots, meter);
      Hits hits = new Selector(definition, table, fields, text, selection, meter).run(visible);
      Selection united = selection.united();
      return united == null
          ? hits
          : unite(hits, new Selector(definition, table, fields, text, united, meter).run(visible));
    }
  }

  private static Hits unite(Hits scored, Hits measured) {
    Map<Bytes, Hit> all = new LinkedHashMap<>();
    for (Hit hit : scored.hits()) {
      all.put(hit.key(), new Hit(hit.key(), hit.version(), hit.score(), Value.NULL, Map.of()));
    }
    for (Hit hit : measured.hits()) {
      Hit same = all.get(hit.key());
      double score = same == null ? Double.NaN : same.score();
      all.put(hit.key(), new Hit(hit.key(), hit.version(), score, Value.NULL, hit.distances()));
    }
    return new Hits(all.size(), List.copyOf(all.values()));
  }

  /**
   * Returns the distinct tags of a TAG field, in order.
   *
   * @throws CommandError if the budget is exhausted
   */
  public List<Bytes> tagValues(Field field, @Nullable SlotSet visibleSlots, QueryBudget budget) {
    try (Meter meter = new Meter(budget)) {
      return fields.tags(field).values(table.visible(visibleSlots, meter), meter);
    }
  }

  public Vocabulary vocabulary(@Nullable SlotSet visibleSlots, Meter meter) {
    return new Vocabulary(
        text, table.visible(visibleSlots, meter), table.countVisible(visibleSlots), meter);
  }

  public IndexStatistics statistics(@Nullable SlotSet visibleSlots) {
    long vectorBytes = fields.vectorFields().stream().mapToLong(VectorField::heapBytes).sum();
    return new IndexStatistics(
        table.countVisible(visibleSlots),
        table.idLimit(),
        text.termCount(),
        text.recordCount() + fields.records(),
        text.heapBytes() + fields.heapBytes() - vectorBytes,
        vectorBytes,
        heapBytes(),
        failures,
        lastFailure,
        definition.fields().stream()
            .map(field -> (long) table.size() - fields.missing(field).size())
            .toList(),
        fields.shapeBytes());
  }

  /** Takes time only for each field, not for each document. */
  public long heapBytes() {
    return OBJECT_BYTES + table.heapBytes() + fields.heapBytes() + text.heapBytes();
  }

  /**
   * Writes the graphs of the vector fields.
   *
   * @param pause runs every thousand nodes or so, and may put and remove documents
   */
  public void saveGraphs(DataOutput out, Runnable pause) throws IOException {
    SavedGraphs.save(fields.vectorFields(), out, pause);
  }

  /**
   * Reads saved graphs into an empty index, so that the vectors that are put next need no linking.
   * It skips the graphs of other fields. {@link #finishLoading} must follow, also after a failure.
   */
  public void loadGraphs(DataInput in) throws IOException {
    SavedGraphs.load(fields.vectorFields(), in);
  }

  /**
   * Writes the <em>image</em>: all structures but the vectors. The index must not change meanwhile.
   */
  public void saveImage(ImageWriter out) throws IOException {
    Saveable.saveAll(List.of(table, fields, text), out);
  }

  /**
   * Reads the image of the same definition into an empty index. Every key must then pass {@link
   * #confirm}, until {@link #finishLoading}. After a failure, the index is unusable.
   */
  public void loadImage(ImageReader in) throws IOException {
    Saveable.loadAll(List.of(table, fields, text), in);
    table.all().forEach((int document) -> unconfirmed.set(document));
  }

  /** Discards the loaded documents that no key has confirmed, and the nodes without a vector. */
  public void finishLoading() {
    unconfirmed.stream().forEach(this::remove);
    unconfirmed = new BitSet();
    fields.vectorFields().forEach(field -> field.vectors().finishLoading());
  }

  private boolean hasKeyType(Content content) {
    return (content instanceof Content.Hash) == (definition.keyType() == KeyType.HASH);
  }
}
