package io.engramdb.node.search.text;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.columns.Saveable;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The tokens and lengths of the documents that have text. */
final class DocumentTexts implements Saveable {
  private static final long NORMS_PAGE_BYTES = HeapCost.ofTable(8L * SlotTable.PAGE_SIZE);

  private TextFields fields;
  private final SlotTable<IntPages> tokens = new SlotTable<>();

  /** For each page of {@link #tokens}: the lengths, then the highest frequencies. */
  private final SlotTable<float[]> norms = new SlotTable<>();

  /** Integers, because a sum of weighted lengths would drift as documents come and go. */
  private long[] wordsByField;

  private long contentBytes;

  DocumentTexts(TextFields fields) {
    this.fields = fields;
    wordsByField = new long[fields.count()];
  }

  void extend(TextFields extended) {
    fields = extended;
    wordsByField = Arrays.copyOf(wordsByField, extended.count());
  }

  /** See {@link Tokens}. */
  @Nullable IntPages tokens(int document) {
    return tokens.get(document);
  }

  /** The number of words times the weights of their fields. */
  double length(int document) {
    return norm(document, 0);
  }

  double maxFrequency(int document) {
    return norm(document, SlotTable.PAGE_SIZE);
  }

  private double norm(int document, int base) {
    float[] page = norms.get(document >> SlotTable.PAGE_BITS);
    return page == null ? 0 : page[base + (document & (SlotTable.PAGE_SIZE - 1))];
  }

  double totalLength() {
    double total = 0;
    for (int ordinal = 0; ordinal < wordsByField.length; ordinal++) {
      total += wordsByField[ordinal] * fields.weight(ordinal);
    }
    return total;
  }

  void add(int document, IntPages text, double length, double maxFrequency) {
    tokens.put(document, text);
    contentBytes += text.heapBytes();
    if (norms.get(document >> SlotTable.PAGE_BITS) == null) {
      norms.put(document >> SlotTable.PAGE_BITS, new float[2 * SlotTable.PAGE_SIZE]);
      contentBytes += NORMS_PAGE_BYTES;
    }
    setNorms(document, length, maxFrequency);
    countWords(text, 1);
  }

  void remove(int document) {
    IntPages text = Objects.requireNonNull(tokens.get(document));
    contentBytes -= text.heapBytes();
    setNorms(document, 0, 0);
    countWords(text, -1);
    if (tokens.remove(document)) {
      norms.remove(document >> SlotTable.PAGE_BITS);
      contentBytes -= NORMS_PAGE_BYTES;
    }
  }

  private void setNorms(int document, double length, double maxFrequency) {
    float[] page = Objects.requireNonNull(norms.get(document >> SlotTable.PAGE_BITS));
    int slot = document & (SlotTable.PAGE_SIZE - 1);
    page[slot] = (float) length;
    page[SlotTable.PAGE_SIZE + slot] = (float) maxFrequency;
  }

  private void countWords(IntPages text, int sign) {
    int ordinal = 0;
    for (int i = 0; i < text.size(); i++) {
      int token = text.get(i);
      if (Tokens.isMarker(token)) {
        ordinal = Tokens.fieldOrdinal(token);
      } else if (!Tokens.isStem(token)) {
        wordsByField[ordinal] += sign;
      }
    }
  }

  long heapBytes() {
    return contentBytes + tokens.heapBytes() + norms.heapBytes();
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    for (int document = 0; document < tokens.limit(); document++) {
      IntPages text = tokens.get(document);
      if (text != null) {
        out.writeInt(document);
        text.save(out);
        out.writeInt(Float.floatToIntBits((float) length(document)));
        out.writeInt(Float.floatToIntBits((float) maxFrequency(document)));
      }
    }
    out.writeInt(END);
  }

  @Override
  public void load(ImageReader in) throws IOException {
    for (int document = in.readInt(); document != END; document = in.readInt()) {
      add(
          document,
          IntPages.load(in),
          Float.intBitsToFloat(in.readInt()),
          Float.intBitsToFloat(in.readInt()));
    }
  }
}
