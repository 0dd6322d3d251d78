package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.Language;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The words of a document, ready for {@link TextIndex#put}. It does not depend on the index. */
public final class AnalyzedText {
  /** The distinct words and stems. Their positions here are the term ids in {@link #tokens}. */
  final List<Entry> entries;

  /** See {@link Tokens}. */
  final IntPages tokens;

  /** The number of words, times the weights of their fields. */
  final double length;

  /** The highest weighted count of any entry. */
  final double maxFrequency;

  private AnalyzedText(Builder builder) {
    entries = builder.entries;
    tokens = builder.tokens;
    length = builder.length;
    maxFrequency = builder.maxFrequency;
  }

  static AnalyzedText of(
      IntFunction<List<Bytes>> values, Language language, TextFields fields, StopWords stopWords) {
    Builder builder = new Builder(fields, language);
    boolean chinese = language == Language.CHINESE;
    if (chinese) {
      ChineseDictionary.load();
    }
    for (int ordinal = 0; ordinal < fields.count(); ordinal++) {
      Field field = fields.field(ordinal);
      for (Bytes value : values.apply(field.number())) {
        builder.tokens.add(Tokens.marker(ordinal));
        if (value.length() == 0 && field.has(Field.Flag.INDEXEMPTY)) {
          builder.addWord(Bytes.EMPTY, ordinal);
        }
        Tokenizer tokenizer = new Tokenizer(value, fields.separators, chinese);
        while (tokenizer.next()) {
          Bytes word = tokenizer.word();
          if (!stopWords.contains(word)) {
            builder.addWord(word, ordinal);
          }
        }
      }
    }
    return new AnalyzedText(builder);
  }

  /** An estimate, for the bound of a queue. */
  public long heapBytes() {
    long bytes = 96 + tokens.heapBytes();
    for (Entry entry : entries) {
      bytes += 72 + HeapCost.ofTable(entry.text.length());
    }
    return bytes;
  }

  /** A word or stem, with the number of its occurrences in each field. */
  static final class Entry {
    private static final byte[] NO_COUNTS = {};

    final Bytes text;
    final int token;
    private double frequency;

    /** The encoded counts of the fields before the current one. */
    private byte[] earlierCounts = NO_COUNTS;

    private int field;
    private int count;
    private boolean stemKnown;
    private @Nullable Entry stem;

    private Entry(Bytes text, int token) {
      this.text = text;
      this.token = token;
    }

    private void countIn(int ordinal) {
      if (count > 0 && field != ordinal) {
        earlierCounts = withCurrentField(true);
        count = 0;
      }
      field = ordinal;
      count++;
    }

    /** The counts in the form that {@link Postings} describes. */
    byte[] counts() {
      return field == 0 && count == 1 ? NO_COUNTS : withCurrentField(false);
    }

    private byte[] withCurrentField(boolean more) {
      int code = Postings.fieldCode(field, count > 1, more);
      int size = Varints.size(code) + (count > 1 ? Varints.size(count) : 0);
      byte[] counts = Arrays.copyOf(earlierCounts, earlierCounts.length + size);
      int offset = Varints.write(code, counts, earlierCounts.length);
      if (count > 1) {
        Varints.write(count, counts, offset);
      }
      return counts;
    }
  }

  private static final class Builder {
    private final TextFields fields;
    private final Language language;
    private final Map<Bytes, Entry> words = new HashMap<>(32);
    private final Map<Bytes, Entry> stems = new HashMap<>();
    private final List<Entry> entries = new ArrayList<>(16);
    private final IntPages tokens = new IntPages(24);
    private double length;
    private double maxFrequency;

    Builder(TextFields fields, Language language) {
      this.fields = fields;
      this.language = language;
    }

    void addWord(Bytes word, int ordinal) {
      Entry entry = entry(word, false);
      add(entry, ordinal);
      length += fields.weight(ordinal);
      Bytes code = fields.isPhonetic(ordinal) ? Phonetics.indexedCode(word) : null;
      if (code != null) {
        add(entry(code, true), ordinal);
      }
      if (!fields.isStemmed(ordinal)) {
        return;
      }
      if (!entry.stemKnown) {
        Bytes stem = Stemming.indexedStem(word, language, fields.options);
        entry.stem = stem == null ? null : entry(stem, true);
        entry.stemKnown = true;
      }
      if (entry.stem != null) {
        add(entry.stem, ordinal);
      }
    }

    private Entry entry(Bytes text, boolean stem) {
      Map<Bytes, Entry> known = stem ? stems : words;
      Entry entry = known.get(text);
      if (entry == null) {
        entry = new Entry(text, Tokens.of(entries.size(), stem));
        known.put(text, entry);
        entries.add(entry);
      }
      return entry;
    }

    private void add(Entry entry, int ordinal) {
      tokens.add(entry.token);
      entry.countIn(ordinal);
      entry.frequency += fields.weight(ordinal);
      maxFrequency = Math.max(maxFrequency, entry.frequency);
    }
  }
}
