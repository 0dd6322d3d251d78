package io.engramdb.node.search.suggest;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.UnknownEncodingException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The suggestions of a key. Its stored form is RediSearch's: the count, then each entry's text,
 * score and payload. Strings end in NUL.
 */
public final class SuggestionValue extends ModuleValue {
  private static final int ENCODING_WITH_PAYLOADS = 1;

  /** Each entry is followed by a number of documents, which only RediSearch's indexes use. */
  private static final int ENCODING_WITH_COUNTS = 2;

  public static final ModuleType TYPE =
      new ModuleType(
          "trietype0", ENCODING_WITH_PAYLOADS, FeatureVersion.CLOCK_STEPS, SuggestionValue::load);

  /** This object and a root. */
  private static final int OVERHEAD_BYTES = 112;

  /** Null only in a new value, or in one that RediSearch has left empty. */
  private @Nullable Node root;

  private int count;
  private long heapBytes = OVERHEAD_BYTES;

  SuggestionValue() {}

  @Nullable Node root() {
    return root;
  }

  int count() {
    return count;
  }

  /** Returns the entry with the same text. */
  @Nullable Suggestion find(Suggestion named) {
    Suggestion next =
        root == null ? null : root.firstThat(each -> Suggestion.compare(each, named) >= 0);
    return next != null && Suggestion.compare(next, named) == 0 ? next : null;
  }

  /** Adds an entry in place of the one that {@link #find} returns. */
  void put(Suggestion entry, @Nullable Suggestion replaced) {
    root = root == null ? Node.of(List.of(entry)) : root.with(entry);
    count += replaced == null ? 1 : 0;
    heapBytes += entry.heapBytes() - (replaced == null ? 0 : replaced.heapBytes());
  }

  /** Removes an entry that {@link #find} has returned. */
  void remove(Suggestion entry) {
    root = root == null ? null : root.without(entry);
    count--;
    heapBytes -= entry.heapBytes();
  }

  @Override
  public ModuleType moduleType() {
    return TYPE;
  }

  @Override
  public long sizeBytes() {
    return heapBytes;
  }

  @Override
  public boolean copiesInConstantTime() {
    return true;
  }

  @Override
  public SuggestionValue copy() {
    SuggestionValue copy = new SuggestionValue();
    copy.root = root;
    copy.count = count;
    copy.heapBytes = heapBytes;
    return copy;
  }

  @Override
  public @Nullable List<byte[][]> commandsFrom(byte[] key, ModuleValue older) {
    return older instanceof SuggestionValue old && old.root != null && root != null
        ? SuggestionDifference.commands(key, old.root, root)
        : null;
  }

  @Override
  public Preview preview(int maxRows) {
    List<List<byte[]>> rows = new ArrayList<>();
    if (root != null) {
      root.forEach(
          entry -> {
            if (rows.size() < maxRows) {
              rows.add(List.of(entry.text));
            }
          });
    }
    return new Preview(rows, count);
  }

  @Override
  public void save(ModuleOutput out) {
    out.writeLong(count);
    if (root != null) {
      root.forEach(
          entry -> {
            writeTerminated(entry.text, out);
            out.writeDouble(entry.score);
            writeTerminated(entry.payload, out);
          });
    }
  }

  private static void writeTerminated(byte[] text, ModuleOutput out) {
    out.writeString(Arrays.copyOf(text, text.length + 1), 0, text.length + 1);
  }

  private static SuggestionValue load(ModuleInput in, int encoding) throws IOException {
    if (encoding > ENCODING_WITH_COUNTS) {
      throw new UnknownEncodingException();
    }
    long count = in.readLong();
    if (count < 0) {
      throw new IOException("the number of suggestions is negative");
    }
    List<Suggestion> entries = new ArrayList<>();
    for (long left = count; left > 0; left--) {
      entries.add(readEntry(in, encoding));
    }
    entries.sort(Suggestion::compare);
    SuggestionValue value = new SuggestionValue();
    // As in RediSearch, the last of equal texts counts.
    for (int i = 0; i < entries.size(); i++) {
      Suggestion entry = entries.get(i);
      if (i + 1 == entries.size() || Suggestion.compare(entry, entries.get(i + 1)) != 0) {
        entries.set(value.count++, entry);
        value.heapBytes += entry.heapBytes();
      }
    }
    value.root = Node.of(entries.subList(0, value.count));
    return value;
  }

  private static Suggestion readEntry(ModuleInput in, int encoding) throws IOException {
    byte[] text = readTerminated(in);
    float score = (float) in.readDouble();
    byte[] payload =
        encoding >= ENCODING_WITH_PAYLOADS ? readTerminated(in) : Suggestion.NO_PAYLOAD;
    if (encoding >= ENCODING_WITH_COUNTS) {
      var _ = in.readLong();
    }
    if (text.length == 0 || Float.isNaN(score)) {
      throw new IOException("a suggestion is empty, or its score is not a number");
    }
    in.reserve(Suggestion.OVERHEAD_BYTES + 2L * text.length);
    // The sum turns a negative zero, which no command can produce, into zero.
    return new Suggestion(text, score + 0f, payload);
  }

  private static byte[] readTerminated(ModuleInput in) throws IOException {
    byte[] terminated = in.readString();
    in.reserve(terminated.length);
    return Arrays.copyOf(terminated, Math.max(0, terminated.length - 1));
  }
}
