package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.columns.IntColumn;
import io.engramdb.node.search.columns.Saveable;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.QueryLimits;
import io.engramdb.node.search.model.Value;
import io.engramdb.node.search.text.CaseFolding;
import io.engramdb.node.search.text.WordPattern;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/** A TAG field: a dictionary of tags, the documents of each tag, and the tags of each document. */
final class TagField implements FieldIndex, SortKeys {
  /** A tag that no other document has costs this much besides its text. */
  private static final int NEW_TAG_BYTES = 32;

  /** A string with its wrapper and its place in a list. */
  private static final int LISTED_VALUE_BYTES = 24;

  /** A pattern tests the candidates' own tags if the dictionary is this many times larger. */
  private static final int TAGS_PER_TEST = 8;

  private final FieldType.Tag type;
  private final boolean indexed;
  private final boolean indexesEmpty;
  private final Dictionary tags = new Dictionary(new byte[0]);
  private final TagPostings postings = new TagPostings();

  /** One more than the id of a document's first tag. */
  private final IntColumn firstTags = new IntColumn();

  private final BytesColumn furtherTags = new BytesColumn();

  /** Only the keys that differ from the document's first tag. */
  private final TextSortKeys ownSortKeys;

  private long records;

  TagField(Field field, FieldType.Tag type, KeyType keyType) {
    this.type = type;
    indexed = !field.has(Field.Flag.NOINDEX);
    indexesEmpty = field.has(Field.Flag.INDEXEMPTY);
    ownSortKeys = new TextSortKeys(field, keyType);
  }

  @Override
  public Change prepare(FieldValues values) {
    List<Bytes> strings = values.strings(true);
    Set<Bytes> distinct = new LinkedHashSet<>();
    if (indexed) {
      strings.forEach(string -> split(string.array(), distinct));
    }
    List<Bytes> texts = List.copyOf(distinct);
    TextSortKeys.Key key = ownSortKeys.prepare(strings, values.shared());
    boolean isFirstTag = key != null && !texts.isEmpty() && key.text().equals(texts.getFirst());
    return document -> set(document, texts, isFirstTag ? null : key);
  }

  @Override
  public long estimateBytes(FieldValues values) {
    long bytes = values.textBytes();
    if (!indexed) {
      return ownSortKeys.estimateBytes(bytes);
    }
    Bytes value = values.hashValue();
    long count = 1 + (value == null ? bytes / Long.BYTES : countSeparators(value.array()));
    return bytes
        + Math.min(count, FieldValues.MAX_VALUES) * NEW_TAG_BYTES
        + ownSortKeys.estimateBytes(bytes);
  }

  @Override
  public void clear(int document) {
    set(document, List.of(), null);
  }

  /** About the number of matches, or the work of a pattern. */
  long estimate(Query.Tags query, Meter meter) {
    long count = 0;
    for (Query.Pattern pattern : query.tags()) {
      meter.scanned(pattern.text().length());
      if (pattern.kind() != Query.Pattern.Kind.EXACT) {
        return records;
      }
      int tag = tags.find(fold(pattern.text()).array());
      count += tag == Dictionary.ABSENT ? 0 : postings.count(tag);
    }
    return count;
  }

  /** The result may belong to the index, and may include documents that are no candidates. */
  RoaringBitmap having(
      Query.Tags query, @Nullable RoaringBitmap candidates, int idLimit, Meter meter) {
    IdUnion union = new IdUnion(idLimit, meter);
    boolean fewCandidates =
        candidates != null && !candidates.cardinalityExceeds(tags.size() / TAGS_PER_TEST);
    for (Query.Pattern given : query.tags()) {
      meter.scanned(given.text().length());
      Query.Pattern folded = new Query.Pattern(given.kind(), fold(given.text()));
      if (given.kind() == Query.Pattern.Kind.EXACT) {
        int tag = tags.find(folded.text().array());
        if (tag != Dictionary.ABSENT) {
          postings.collect(tag, union);
        }
      } else if (candidates != null
          && fewCandidates
          && given.maxExpansions() == QueryLimits.UNLIMITED) {
        testCandidates(WordPattern.of(folded), candidates, union, meter);
      } else {
        expand(WordPattern.of(folded), given.maxExpansions(), union, meter);
      }
    }
    return union.build();
  }

  /** The tags in order that at least one of the documents has; null stands for all documents. */
  List<Bytes> values(@Nullable RoaringBitmap documents, Meter meter) {
    List<Bytes> values = new ArrayList<>();
    for (OrderedEntries.Cursor at = tags.start(); at.hasEntry(); at.advance()) {
      meter.step();
      if (documents == null || postings.intersects(at.id(), documents)) {
        meter.budget.reserve(LISTED_VALUE_BYTES + HeapCost.ofArray(tags.strings().length(at.id())));
        values.add(Bytes.wrap(tags.strings().require(at.id())));
      }
    }
    return values;
  }

  @Override
  public SortKeys sortKeys() {
    return this;
  }

  @Override
  public boolean has(int document) {
    return firstTags.get(document) != 0 || ownSortKeys.has(document);
  }

  @Override
  public long orderCode(int document) {
    return ownSortKeys.has(document)
        ? ownSortKeys.orderCode(document)
        : tags.strings().orderCode(firstTags.get(document) - 1);
  }

  @Override
  public int compareTied(int document, int other, Meter meter) {
    boolean own = ownSortKeys.has(document);
    if (own && ownSortKeys.has(other)) {
      return ownSortKeys.compareTied(document, other, meter);
    }
    if (!own && !ownSortKeys.has(other) && firstTags.get(document) == firstTags.get(other)) {
      return 0;
    }
    Bytes text = value(document).value();
    meter.scanned(text.length());
    return text.compareTo(value(other).value());
  }

  @Override
  public Value.Text value(int document) {
    return ownSortKeys.has(document)
        ? ownSortKeys.value(document)
        : new Value.Text(Bytes.wrap(tags.strings().require(firstTags.get(document) - 1)));
  }

  @Override
  public long records() {
    return records;
  }

  @Override
  public long heapBytes() {
    return tags.heapBytes()
        + postings.heapBytes()
        + firstTags.heapBytes()
        + furtherTags.heapBytes()
        + ownSortKeys.heapBytes();
  }

  private void set(int document, List<Bytes> texts, TextSortKeys.@Nullable Key sortKey) {
    int[] old = tagsOf(document);
    int[] now = new int[texts.size()];
    for (int i = 0; i < now.length; i++) {
      now[i] = tags.add(texts.get(i).array());
    }
    ownSortKeys.set(document, sortKey);
    if (Arrays.equals(old, now)) {
      return;
    }
    records += now.length - old.length;
    firstTags.set(document, now.length == 0 ? 0 : now[0] + 1);
    furtherTags.set(
        document,
        now.length <= 1 ? null : TagPostings.pack(Arrays.copyOfRange(now, 1, now.length)));
    Arrays.sort(old);
    Arrays.sort(now);
    updatePostings(document, old, now);
  }

  /** Both arrays are sorted, so one pass finds the added and the removed tags. */
  private void updatePostings(int document, int[] old, int[] now) {
    int next = 0;
    for (int tag : old) {
      while (next < now.length && now[next] < tag) {
        postings.add(now[next++], document);
      }
      if (next < now.length && now[next] == tag) {
        next++;
      } else {
        postings.remove(tag, document);
        if (postings.count(tag) == 0) {
          tags.remove(tag);
        }
      }
    }
    while (next < now.length) {
      postings.add(now[next++], document);
    }
  }

  private int[] tagsOf(int document) {
    int first = firstTags.get(document);
    int[] further = TagPostings.unpack(furtherTags.get(document));
    if (first == 0) {
      return further;
    }
    int[] all = new int[1 + further.length];
    all[0] = first - 1;
    System.arraycopy(further, 0, all, 1, further.length);
    return all;
  }

  private void split(byte[] value, Set<Bytes> distinct) {
    for (int start = 0; start <= value.length; ) {
      int end = start;
      while (end < value.length && (value[end] & 0xFF) != type.separator()) {
        end++;
      }
      int next = end + 1;
      while (start < end && isSpace(value[start])) {
        start++;
      }
      while (end > start && isSpace(value[end - 1])) {
        end--;
      }
      if (end > start || indexesEmpty) {
        distinct.add(fold(Bytes.copy(value, start, end - start)));
      }
      if (distinct.size() > FieldValues.MAX_VALUES) {
        throw FieldValues.tooManyValues();
      }
      start = next;
    }
  }

  private int countSeparators(byte[] value) {
    int count = 0;
    for (byte each : value) {
      count += (each & 0xFF) == type.separator() ? 1 : 0;
    }
    return count;
  }

  private static boolean isSpace(byte each) {
    return each == ' ' || (each >= '\t' && each <= '\r');
  }

  private Bytes fold(Bytes tag) {
    return type.caseSensitive() ? tag : CaseFolding.fold(tag);
  }

  private void expand(WordPattern pattern, int maxExpansions, IdUnion found, Meter meter) {
    int count = 0;
    byte[] prefix = pattern.literalPrefix().array();
    for (OrderedEntries.Cursor at = tags.seek(prefix); at.hasEntry(); at.advance()) {
      byte[] tag = tags.strings().require(at.id());
      if (!Arrays.equals(tag, 0, Math.min(tag.length, prefix.length), prefix, 0, prefix.length)) {
        return;
      }
      if (matches(pattern, tag, meter)) {
        QueryLimits.checkExpansions(++count, maxExpansions);
        postings.collect(at.id(), found);
      }
    }
  }

  private void testCandidates(
      WordPattern pattern, RoaringBitmap candidates, IdUnion found, Meter meter) {
    for (IntIterator each = candidates.getIntIterator(); each.hasNext(); ) {
      meter.step();
      int document = each.next();
      for (int tag : tagsOf(document)) {
        if (matches(pattern, tags.strings().require(tag), meter)) {
          found.add(document);
          break;
        }
      }
    }
  }

  private static boolean matches(WordPattern pattern, byte[] tag, Meter meter) {
    meter.step(1L + tag.length);
    return pattern.matches(tag, meter.budget);
  }

  @Override
  public boolean isUnsaved(FieldValues given) {
    return ownSortKeys.mayShare(given);
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    Saveable.saveAll(parts(), out);
    out.writeLong(records);
  }

  @Override
  public void load(ImageReader in) throws IOException {
    Saveable.loadAll(parts(), in);
    records = in.readLong();
  }

  private List<Saveable> parts() {
    return List.of(tags, postings, firstTags, furtherTags, ownSortKeys);
  }
}
