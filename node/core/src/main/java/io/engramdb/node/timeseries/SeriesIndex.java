package io.engramdb.node.timeseries;

import io.engramdb.node.base.LogText;
import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.engine.LinkedValue;
import io.engramdb.node.engine.ValueIndex;
import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.engine.dict.DictNode;
import io.engramdb.node.engine.dict.Dictionary;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.HeapSize;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The series of one database by their labels. Each term has a linked list of postings, one for
 * every series with that label and value. Shard thread only.
 */
final class SeriesIndex implements ValueIndex {
  // Without their keys. The first two include a bucket of their table.
  private static final int MEMBER_BYTES =
      32 + ReferenceWidth.widening(Member.class) + ReferenceWidth.BYTES;
  private static final int TERM_BYTES =
      32 + ReferenceWidth.widening(Term.class) + ReferenceWidth.BYTES;
  private static final int POSTING_BYTES = 32 + ReferenceWidth.widening(Posting.class);

  /** Visiting a posting, which is probably not in a cache. */
  private static final int STEPS_PER_POSTING = 8;

  private final Dictionary<Member> members = new Dictionary<>();
  private final Dictionary<Term> terms = new Dictionary<>();
  private long sizeBytes;

  /** One series, with what is needed of it while its value is on flash. */
  static final class Member extends DictNode {
    final List<byte[]> linkedKeys;

    /** That of its first label. */
    private @Nullable Posting first;

    private Member(byte[] key, List<byte[]> linkedKeys) {
      super(key, ByteHash.of(key, 0, key.length));
      this.linkedKeys = linkedKeys;
    }

    Labels labels() {
      int size = 0;
      for (Posting posting = first; posting != null; posting = posting.sibling) {
        size += posting.term.key.length;
      }
      ByteBuffer packed = ByteBuffer.allocate(size);
      for (Posting posting = first; posting != null; posting = posting.sibling) {
        packed.put(posting.term.key);
      }
      return new Labels(packed.array());
    }

    private long sizeBytes() {
      return MEMBER_BYTES + HeapSize.ofArray(key.length) + (long) POSTING_BYTES * linkedKeys.size();
    }
  }

  private static final class Term extends DictNode {
    @Nullable Posting first;
    int count;

    Term(byte[] key, int hash) {
      super(key, hash);
    }

    long sizeBytes() {
      return TERM_BYTES + HeapSize.ofArray(key.length);
    }
  }

  private static final class Posting {
    final Member member;
    final Term term;

    // The other series with this term.
    @Nullable Posting previous;
    @Nullable Posting next;

    /** The member's next label. */
    @Nullable Posting sibling;

    Posting(Member member, Term term) {
      this.member = member;
      this.term = term;
    }
  }

  /** A filter, with those of its terms that exist. */
  private record Condition(LabelFilter filter, Set<Term> terms) {
    boolean names(Term term) {
      if (filter.terms() != null) {
        return terms.contains(term);
      }
      byte[] prefix = filter.prefix();
      int length = Math.min(prefix.length, term.key.length);
      return Arrays.equals(prefix, 0, prefix.length, term.key, 0, length);
    }

    @Nullable Posting firstNamed(Member member, Effort effort) {
      Posting posting = member.first;
      int visited = 1;
      for (; posting != null && !names(posting.term); visited++) {
        posting = posting.sibling;
      }
      effort.spend((long) STEPS_PER_POSTING * visited);
      return posting;
    }

    long postings() {
      return terms.stream().mapToLong(term -> term.count).sum();
    }
  }

  @Override
  public void add(byte[] key, LinkedValue value) {
    Series series = (Series) value;
    series.key = key;
    Member member = new Member(key, series.linkedKeys());
    members.add(member);
    sizeBytes += member.sizeBytes();
    Labels labels = series.labels;
    Posting last = null;
    int start = 0;
    while (start < labels.packed.length) {
      int end = labels.next(labels.next(start));
      Posting posting = post(member, labels.packed, start, end);
      if (last == null) {
        member.first = posting;
      } else {
        last.sibling = posting;
      }
      last = posting;
      start = end;
    }
  }

  private Posting post(Member member, byte[] packed, int start, int end) {
    int hash = ByteHash.of(packed, start, end - start);
    Term term = terms.find(hash, packed, start, end - start);
    if (term == null) {
      term = new Term(Arrays.copyOfRange(packed, start, end), hash);
      terms.add(term);
      sizeBytes += term.sizeBytes();
    }
    Posting posting = new Posting(member, term);
    posting.next = term.first;
    if (term.first != null) {
      term.first.previous = posting;
    }
    term.first = posting;
    term.count++;
    sizeBytes += POSTING_BYTES;
    return posting;
  }

  @Override
  public void remove(ByteRange key) {
    Member member = find(members, key);
    if (member == null) {
      // The placeholder of a series on another shard.
      return;
    }
    members.remove(member);
    sizeBytes -= member.sizeBytes();
    for (Posting posting = member.first; posting != null; posting = posting.sibling) {
      Term term = posting.term;
      if (posting.previous == null) {
        term.first = posting.next;
      } else {
        posting.previous.next = posting.next;
      }
      if (posting.next != null) {
        posting.next.previous = posting.previous;
      }
      sizeBytes -= POSTING_BYTES;
      if (--term.count == 0) {
        terms.remove(term);
        sizeBytes -= term.sizeBytes();
      }
    }
  }

  private static <N extends DictNode> @Nullable N find(Dictionary<N> table, ByteRange key) {
    int hash = ByteHash.of(key.array(), key.offset(), key.length());
    return table.find(hash, key.array(), key.offset(), key.length());
  }

  /** The series that pass all filters, of which one must be positive. In no particular order. */
  List<Member> select(List<LabelFilter> filters, Effort effort) {
    List<Condition> conditions = new ArrayList<>(filters.stream().map(this::resolve).toList());
    Condition driver =
        conditions.stream()
            .filter(condition -> condition.filter().isPositive())
            .min(Comparator.comparingLong(Condition::postings))
            .orElseThrow();
    conditions.remove(driver);
    List<Member> found = new ArrayList<>();
    for (Term term : driver.terms()) {
      for (Posting posting = term.first; posting != null; posting = posting.next) {
        // A series that repeats a label has several postings, of which only the first counts.
        if (posting.equals(driver.firstNamed(posting.member, effort))
            && passes(posting.member, conditions, effort)) {
          found.add(posting.member);
        }
      }
    }
    return found;
  }

  private Condition resolve(LabelFilter filter) {
    Set<Term> known = new HashSet<>();
    for (byte[] text : Objects.requireNonNullElse(filter.terms(), List.<byte[]>of())) {
      Term term = find(terms, ByteRange.of(text));
      if (term != null) {
        known.add(term);
      }
    }
    return new Condition(filter, known);
  }

  private static boolean passes(Member member, List<Condition> conditions, Effort effort) {
    for (Condition condition : conditions) {
      if ((condition.firstNamed(member, effort) != null) == condition.filter().negated()) {
        return false;
      }
    }
    return true;
  }

  @Override
  public List<byte[]> linkedKeys(ByteRange key) {
    Member member = find(members, key);
    return member == null || member.linkedKeys.isEmpty()
        ? List.of()
        : member.linkedKeys.stream().filter(other -> namesKey(other, member.key)).toList();
  }

  @Override
  public @Nullable String refuseMove(Predicate<byte[]> moves) {
    List<String> reasons = new ArrayList<>(1);
    members.forEachWhile(
        member -> {
          for (byte[] other : member.linkedKeys) {
            if (moves.test(member.key) && !moves.test(other) && namesKey(other, member.key)) {
              reasons.add(
                  "a compaction rule links "
                      + (LogText.word(member.key) + " and " + LogText.word(other))
                      + ", which the move would separate; give them one hash tag with RENAME");
              return false;
            }
          }
          return true;
        });
    return reasons.isEmpty() ? null : reasons.getFirst();
  }

  private boolean namesKey(byte[] series, byte[] key) {
    Member member = find(members, ByteRange.of(series));
    return member != null && member.linkedKeys.stream().anyMatch(each -> Arrays.equals(each, key));
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }
}
