package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.columns.Saveable;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Scorer;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The inverted index of all TEXT fields of a schema. Postings have no positions. Instead each
 * document keeps its sequence of terms, which serves phrases, removal and the detection of
 * unchanged text alike.
 *
 * <p>It has no lock. {@link #put} and {@link #remove} need exclusive access, searches may share
 * access, and {@link #analyze} needs none.
 */
public final class TextIndex implements Saveable {
  private static final int EMPTY_BYTES = 512;

  TextFields fields;
  final StopWords stopWords;
  final TermTree words = new TermTree();

  /** The stems of the words that differ from their stem. Patterns never match these. */
  final TermTree stems = new TermTree();

  final DocumentTexts documents;
  private final SlotTable<Term> termsById = new SlotTable<>();
  private final long fixedBytes;
  private final boolean chinese;
  private long termBytes;
  private long termCount;
  private long recordCount;

  public TextIndex(IndexDefinition definition) {
    fields = new TextFields(definition);
    stopWords = new StopWords(definition);
    documents = new DocumentTexts(fields);
    chinese = definition.language() == Language.CHINESE;
    fixedBytes = EMPTY_BYTES + 24L * definition.fields().size() + stopWords.heapBytes();
  }

  /** Adds the TEXT fields that FT.ALTER has appended. The others keep their ordinals. */
  public void extend(IndexDefinition definition) {
    fields = new TextFields(definition);
    documents.extend(fields);
  }

  /** Roughly what a document with that much prose adds to an index. */
  public static long estimateBytes(long textBytes) {
    return textBytes == 0 ? 0 : 64 + 2 * textBytes;
  }

  /**
   * Tokenizes and stems a document.
   *
   * @param values gives the values of an indexed TEXT field by the field's number; none if the
   *     document lacks the field
   */
  public AnalyzedText analyze(IntFunction<List<Bytes>> values, Language language) {
    return AnalyzedText.of(values, language, fields, stopWords);
  }

  /** Adds a document, or replaces its text. */
  public void put(int document, AnalyzedText text) {
    IntPages old = documents.tokens(document);
    if (old != null && isUnchanged(old, text)) {
      return;
    }
    remove(document);
    if (text.entries.isEmpty()) {
      return;
    }
    int[] termTokens = new int[text.entries.size()];
    for (int i = 0; i < termTokens.length; i++) {
      AnalyzedText.Entry entry = text.entries.get(i);
      Term term = findOrAdd(entry.text.array(), Tokens.isStem(entry.token));
      long before = term.postingBytes();
      term.add(document, entry.counts());
      termBytes += term.postingBytes() - before;
      termTokens[i] = term.token;
    }
    recordCount += termTokens.length;
    IntPages tokens = new IntPages(text.tokens.size());
    for (int i = 0; i < text.tokens.size(); i++) {
      int token = text.tokens.get(i);
      tokens.add(Tokens.isMarker(token) ? token : termTokens[Tokens.termId(token)]);
    }
    documents.add(document, tokens, text.length, text.maxFrequency);
  }

  private boolean isUnchanged(IntPages old, AnalyzedText text) {
    if (old.size() != text.tokens.size()) {
      return false;
    }
    for (int i = 0; i < old.size(); i++) {
      if (!isSameToken(old.get(i), text.tokens.get(i), text)) {
        return false;
      }
    }
    return true;
  }

  private boolean isSameToken(int stored, int analyzed, AnalyzedText text) {
    if (Tokens.isMarker(stored) || Tokens.isMarker(analyzed)) {
      return stored == analyzed;
    }
    return Tokens.isStem(stored) == Tokens.isStem(analyzed)
        && Arrays.equals(term(stored).text, text.entries.get(Tokens.termId(analyzed)).text.array());
  }

  private Term term(int token) {
    return Objects.requireNonNull(termsById.get(Tokens.termId(token)));
  }

  private Term findOrAdd(byte[] text, boolean stem) {
    TermTree tree = stem ? stems : words;
    Term term = tree.get(text);
    if (term == null) {
      term = new Term(text, Tokens.of(termsById.lowestFreeId(), stem));
      add(term);
    }
    return term;
  }

  private void add(Term term) {
    termsById.put(Tokens.termId(term.token), term);
    (Tokens.isStem(term.token) ? stems : words).add(term);
    termCount++;
    termBytes += term.heapBytes();
  }

  /** Does nothing if the document has no text. */
  public void remove(int document) {
    IntPages tokens = documents.tokens(document);
    if (tokens == null) {
      return;
    }
    RoaringBitmap seen = new RoaringBitmap();
    for (int i = 0; i < tokens.size(); i++) {
      int token = tokens.get(i);
      if (!Tokens.isMarker(token) && seen.checkedAdd(token)) {
        removePosting(term(token), document);
      }
    }
    documents.remove(document);
  }

  private void removePosting(Term term, int document) {
    recordCount--;
    termBytes -= term.heapBytes();
    if (term.documentCount() > 1) {
      term.remove(document);
      termBytes += term.heapBytes();
    } else {
      (Tokens.isStem(term.token) ? stems : words).remove(term);
      termsById.remove(Tokens.termId(term.token));
      termCount--;
    }
  }

  /**
   * Starts a query. The result is valid until the index changes.
   *
   * @param scorer null if the query needs no scores
   * @param language stems the words of the query
   * @param documentCount all documents of the index, also those without text
   */
  public TextSearch search(
      @Nullable Scorer scorer, Language language, long documentCount, QueryBudget budget) {
    return new TextSearch(this, scorer, language, documentCount, budget);
  }

  public long heapBytes() {
    return fixedBytes
        + termBytes
        + words.heapBytes()
        + stems.heapBytes()
        + termsById.heapBytes()
        + documents.heapBytes();
  }

  /** The distinct words and stems. */
  public long termCount() {
    return termCount;
  }

  /** The pairs of a term and a document that contains it. */
  public long recordCount() {
    return recordCount;
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    for (int id = 0; id < termsById.limit(); id++) {
      Term term = termsById.get(id);
      if (term != null) {
        out.writeInt(term.token);
        out.writeBytes(term.text);
        term.save(out);
      }
    }
    out.writeInt(END);
    documents.save(out);
  }

  @Override
  public void load(ImageReader in) throws IOException {
    if (chinese) {
      ChineseDictionary.load();
    }
    for (int token = in.readInt(); token != END; token = in.readInt()) {
      Term term = new Term(in.readBytes(), token);
      term.load(in);
      add(term);
      recordCount += term.documentCount();
    }
    documents.load(in);
  }
}
