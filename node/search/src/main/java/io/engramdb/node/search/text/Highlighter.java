package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.QueryBudget;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * HIGHLIGHT and SUMMARIZE. It tokenizes a field's text again, so it needs no index. One thread at a
 * time may use it.
 *
 * <p>Summaries are cut where RediSearch cuts them, because the clients' test suites compare them
 * literally. So the context of a fragment omits the first and the last word of the text.
 */
public final class Highlighter {
  /** LEN counts words, but context is measured in bytes at this rate. */
  private static final int BYTES_PER_WORD = 6;

  /** Matches that are more words apart belong to different fragments. */
  private static final int FRAGMENT_GAP = 8;

  private static final int MARK_BYTES = 96;

  /** What HIGHLIGHT puts around a matching word. */
  public record Tags(Bytes open, Bytes close) {
    public static final Tags DEFAULT = new Tags(Bytes.utf8("<b>"), Bytes.utf8("</b>"));
  }

  /** FRAGS, LEN and SEPARATOR. The separator follows every fragment. */
  public record Summary(int fragments, int contextWords, Bytes separator) {
    public static final Summary DEFAULT = new Summary(3, 20, Bytes.utf8("... "));
  }

  /** A matching word: its offsets, its position among the words, and which query word it is. */
  private record Mark(int start, int end, int position, int wanted) {}

  /** Matches that are close to each other, and how many different query words they are. */
  private record Fragment(List<Mark> marks, long distinctWords) {
    static Fragment of(List<Mark> marks) {
      return new Fragment(marks, marks.stream().mapToInt(Mark::wanted).distinct().count());
    }

    int start() {
      return marks.getFirst().start();
    }

    int end() {
      return marks.getLast().end();
    }

    int otherWords() {
      return marks.getLast().position() - marks.getFirst().position() + 1 - marks.size();
    }
  }

  private final TextFields fields;
  private final StopWords stopWords;
  private final Meter meter;
  private final WantedWords wanted;
  private final boolean isChinese;
  private final boolean mayHaveChinese;

  public Highlighter(
      IndexDefinition definition, Query query, Language language, QueryBudget budget) {
    fields = new TextFields(definition);
    stopWords = new StopWords(definition);
    meter = new Meter(budget);
    isChinese = definition.language() == Language.CHINESE || language == Language.CHINESE;
    mayHaveChinese = isChinese || definition.mayHaveChinese();
    wanted = new WantedWords(query, fields, stopWords, language, mayHaveChinese, meter);
  }

  /**
   * Highlights the text if there are tags, and shortens it if there is a summary. Fields of other
   * types than TEXT stay unchanged. The caller accounts for the memory of the result.
   */
  public Bytes apply(Field field, Bytes text, @Nullable Tags tags, @Nullable Summary summary) {
    if (!(field.type() instanceof FieldType.Text) || (tags == null && summary == null)) {
      return text;
    }
    // A document's own language is unknown here. The query also has each word in its split form.
    boolean chinese =
        isChinese ? Chinese.splits(text) : mayHaveChinese && Chinese.hasIdeograph(text);
    List<Mark> marks = marks(fields.ordinal(field), text, chinese);
    if (marks.isEmpty() && summary == null) {
      return text;
    }
    Output output = new Output(text.array(), tags, summary != null);
    if (summary == null) {
      output.write(0, text.length(), marks);
    } else if (marks.isEmpty()) {
      output.write(0, headEnd(text.array(), summary, chinese), marks);
    } else {
      summarize(text.array(), bestFragments(marks, summary.fragments()), summary, chinese, output);
    }
    meter.release((long) MARK_BYTES * marks.size());
    return output.finish();
  }

  private List<Mark> marks(int ordinal, Bytes text, boolean chinese) {
    List<Mark> marks = new ArrayList<>();

    Tokenizer tokenizer = new Tokenizer(text, fields.separators, chinese);
    int position = 0;
    while (ordinal >= 0 && tokenizer.next()) {
      Bytes word = tokenizer.word();
      meter.step(word.length());
      if (!stopWords.contains(word)) {
        WantedWords.Found sequence =
            mayHaveChinese ? wanted.findSequence(word, tokenizer, ordinal) : null;
        int number = sequence == null ? wanted.find(word, ordinal) : sequence.number();
        if (number != WantedWords.NONE) {
          int end = sequence == null ? tokenizer.end() : sequence.end();
          add(new Mark(tokenizer.start(), end, position, number), marks);
        }
        position++;
      }
    }
    return marks;
  }

  /** Chinese phrases may overlap, and then become one mark. */
  private void add(Mark mark, List<Mark> marks) {
    if (marks.isEmpty() || marks.getLast().end() <= mark.start()) {
      meter.reserve(MARK_BYTES);
      marks.add(mark);
    } else if (marks.getLast().end() < mark.end()) {
      Mark last = marks.removeLast();
      marks.add(new Mark(last.start(), mark.end(), last.position(), last.wanted()));
    }
  }

  /** The fragments with the most query words, in the order of the text. */
  private List<Fragment> bestFragments(List<Mark> marks, int count) {
    List<Fragment> fragments = new ArrayList<>();
    int first = 0;
    for (int i = 1; i <= marks.size(); i++) {
      meter.step(1);
      if (i == marks.size()
          || marks.get(i).position() - marks.get(i - 1).position() > FRAGMENT_GAP) {
        fragments.add(Fragment.of(marks.subList(first, i)));
        first = i;
      }
    }
    return fragments.stream()
        .sorted(Comparator.comparingLong(Fragment::distinctWords).reversed())
        .limit(Math.max(0, count))
        .sorted(Comparator.comparingInt(Fragment::start))
        .toList();
  }

  private void summarize(
      byte[] text, List<Fragment> fragments, Summary summary, boolean chinese, Output output) {
    for (int i = 0; i < fragments.size(); i++) {
      Fragment fragment = fragments.get(i);
      int start = fragment.start();
      int end = fragment.end();
      long spareWords = (long) summary.contextWords() - fragment.otherWords();
      if (spareWords > 0) {
        long reach = spareWords / 2 * BYTES_PER_WORD;
        int floor = i == 0 ? 0 : fragments.get(i - 1).end();
        int ceiling = i + 1 == fragments.size() ? text.length - 1 : fragments.get(i + 1).start();
        int from = (int) Math.max(floor, start - reach);
        int to = (int) Math.min(ceiling, end + reach);
        start = chinese ? chineseCut(text, from, start) : nextWordStart(text, from, start);
        end = chinese ? chineseCut(text, Math.max(to, end), end) : previousWordEnd(text, to, end);
      }
      output.write(start, end, fragment.marks());
      output.append(summary.separator());
    }
  }

  /** Moves an offset towards a limit until it cuts neither a character nor an ASCII word. */
  private int chineseCut(byte[] text, int offset, int limit) {
    int at = offset;
    while (at != limit
        && at > 0
        && ((text[at] & 0xc0) == 0x80 || (isLatin(text[at - 1]) && isLatin(text[at])))) {
      at += at < limit ? 1 : -1;
    }
    return at;
  }

  private boolean isLatin(byte b) {
    return b >= 0 && !fields.separators.contains(b);
  }

  /** The start of the first word after the one at an offset, but at most the limit. */
  private int nextWordStart(byte[] text, int offset, int limit) {
    while (offset < limit && !fields.separators.contains(text[offset])) {
      offset++;
    }
    while (offset < limit && fields.separators.contains(text[offset])) {
      offset++;
    }
    return offset;
  }

  /** The end of the last word before the one at an offset, or of the separator at the limit. */
  private int previousWordEnd(byte[] text, int offset, int limit) {
    while (offset > limit && !fields.separators.contains(text[offset])) {
      offset--;
    }
    while (offset > limit && fields.separators.contains(text[offset])) {
      offset--;
    }
    return offset + 1;
  }

  /** A text without matches is summarized by its beginning. */
  private int headEnd(byte[] text, Summary summary, boolean chinese) {
    double words = Math.max(0, (double) summary.contextWords() * summary.fragments()) + 1;
    int limit = (int) (words * BYTES_PER_WORD);
    if (limit >= text.length) {
      return text.length;
    }
    int end = chinese ? chineseCut(text, limit, 0) : limit;
    while (end > 0 && !chinese && !fields.separators.contains(text[end - 1])) {
      end--;
    }
    while (end > 0 && isSpace(text[end - 1])) {
      end--;
    }
    if (end == 0) {
      // One long word is cut between two characters.
      end = limit;
      while (end > 0 && (text[end] & 0xc0) == 0x80) {
        end--;
      }
    }
    return end;
  }

  private static boolean isSpace(byte b) {
    return b == ' ' || (b >= '\t' && b <= '\r');
  }

  /** Builds a result, which long tags can make far larger than the text. */
  private final class Output {
    /** The buffer doubles, and is copied at the end. */
    private static final int COST_PER_BYTE = 3;

    private static final int MAX_BYTES = 512 << 20;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final byte[] text;
    private final @Nullable Tags tags;
    private final boolean collapsesSpaces;
    private long chargedBytes;

    Output(byte[] text, @Nullable Tags tags, boolean collapsesSpaces) {
      this.text = text;
      this.tags = tags;
      this.collapsesSpaces = collapsesSpaces;
    }

    /** Writes a range of the text, which contains the marks. */
    void write(int start, int end, List<Mark> marks) {
      int offset = start;
      if (tags != null) {
        for (Mark mark : marks) {
          copy(offset, mark.start());
          append(tags.open());
          copy(mark.start(), mark.end());
          append(tags.close());
          offset = mark.end();
        }
      }
      copy(offset, end);
    }

    void append(Bytes literal) {
      charge(literal.length());
      bytes.writeBytes(literal.array());
    }

    private void copy(int start, int end) {
      charge(end - start);
      int copied = start;
      for (int i = start; collapsesSpaces && i < end; i++) {
        if (isSpace(text[i])) {
          bytes.write(text, copied, i - copied);
          copied = i + 1;
          if (i == start || !isSpace(text[i - 1])) {
            bytes.write(' ');
          }
        }
      }
      bytes.write(text, copied, end - copied);
    }

    private void charge(int length) {
      chargedBytes += length;
      if (chargedBytes > MAX_BYTES) {
        throw CommandError.DOES_NOT_FIT;
      }
      meter.step(1 + (length >> 4));
      meter.reserve((long) COST_PER_BYTE * length);
    }

    Bytes finish() {
      Bytes result = Bytes.wrap(bytes.toByteArray());
      meter.release(COST_PER_BYTE * chargedBytes);
      return result;
    }
  }
}
