package io.engramdb.node.engine.value;

import static io.engramdb.node.engine.value.ElementTable.NONE;

import io.engramdb.node.base.Invariant;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A sorted set: {@link PackedScores} while it is small; from then on an {@link ElementTable} of
 * members and scores, and a {@link RankIndex} of their order (never back, as in Redis).
 *
 * <p>Members stand in order of their scores, equal ones in the order of their bytes; the first has
 * rank 0. Scores are never NaN. Shard thread only.
 */
public final class SortedSetValue extends Value implements Lendable {

  private static final long OWN_BYTES = ObjectSize.of(4, 0);

  /** The members while the set is small; null from then on. */
  private @Nullable PackedScores packed = new PackedScores();

  /** The members once the set is large; null until then. */
  private @Nullable ElementTable table;

  private @Nullable RankIndex ranks;

  private @Nullable ValueLoan loan;

  /** A large set that takes over a table of members and scores. */
  static SortedSetValue owning(ElementTable members) {
    SortedSetValue set = new SortedSetValue();
    set.index(members);
    return set;
  }

  public int size() {
    return packed != null ? packed.count() : table().size();
  }

  @Override
  @Nullable ElementTable elements() {
    return table;
  }

  private ElementTable table() {
    ElementTable present = table;
    if (present == null) {
      throw new IllegalStateException("the sorted set is packed");
    }
    return present;
  }

  RankIndex ranks() {
    RankIndex present = ranks;
    if (present == null) {
      throw new IllegalStateException("the sorted set is packed");
    }
    return present;
  }

  // --- asking

  /** The score of a member; NaN if there is none. */
  public double score(byte[] array, int offset, int length) {
    if (packed != null) {
      int place = packed.find(array, offset, length);
      return place < 0 ? Double.NaN : packed.scoreAt(place);
    }
    int id = table().find(array, offset, length);
    return id == NONE ? Double.NaN : table().store.score(id);
  }

  public boolean contains(byte[] array, int offset, int length) {
    return !Double.isNaN(score(array, offset, length));
  }

  /** The rank of a member; -1 if there is none. */
  public int rank(byte[] array, int offset, int length) {
    if (packed != null) {
      int place = packed.find(array, offset, length);
      return place < 0 ? -1 : packed.rankOf(place);
    }
    int id = table().find(array, offset, length);
    return id == NONE ? -1 : ranks().rankOf(id);
  }

  /** Members below a bound: the rank of the first that is not. */
  public int countBelow(RankBound bound) {
    return packed != null ? packed.countBelow(bound) : ranks().countBelow(bound);
  }

  /** Visits members from a rank on upwards, {@code count} of them at most. */
  public void visitRange(int rank, int count, ScoredVisitor visitor) {
    if (packed != null) {
      packed.visitRange(rank, count, visitor);
    } else {
      ranks().visit(rank, count, 1, visitor);
    }
  }

  /** Visits members from a rank on downwards, {@code count} of them at most. */
  public void visitRangeBackwards(int rank, int count, ScoredVisitor visitor) {
    if (packed != null) {
      packed.visitRangeBackwards(rank, count, visitor);
    } else {
      ranks().visit(rank, count, -1, visitor);
    }
  }

  private boolean visit(int id, ScoredVisitor visitor) {
    return table().store.visit(id, visitor);
  }

  /** Visits all members in order, until the visitor has seen enough. */
  public void forEach(ScoredVisitor visitor) {
    visitRange(0, size(), visitor);
  }

  /**
   * Visits some members; see {@link ElementTable#scan}. A packed set is visited whole.
   *
   * @return the next cursor, 0 at the end
   */
  public long scan(long cursor, ScoredVisitor visitor) {
    if (packed != null) {
      packed.visitRange(0, packed.count(), visitor);
      return 0;
    }
    return table().scan(cursor, id -> visit(id, visitor));
  }

  /** Visits one member, all with the same chance; the set must not be empty. */
  public void visitRandom(RandomGenerator random, ScoredVisitor visitor) {
    int chosen = random.nextInt(size());
    if (packed != null) {
      packed.visitRange(chosen, 1, visitor);
    } else {
      visit(chosen, visitor);
    }
  }

  /**
   * Visits {@code count} different members chosen at random.
   *
   * @param count less than {@link #size}
   */
  public void visitSample(int count, RandomGenerator random, ScoredVisitor visitor) {
    if (table != null && table.isSparseSample(count)) {
      table.sample(count, random, id -> visit(id, visitor));
      return;
    }
    // Selection sampling (Knuth, The Art of Computer Programming 3.4.2, algorithm S).
    int[] left = {size(), count};
    forEach(
        (array, offset, length, score) -> {
          boolean chosen = random.nextInt(left[0]--) < left[1];
          if (chosen) {
            left[1]--;
            visitor.member(array, offset, length, score);
          }
          return left[1] > 0;
        });
  }

  // --- changing

  /** To be called before a command adds that many members: a set that will be large is made so. */
  public void expect(int members, ValueLimits limits) {
    if (packed != null && members > limits.sortedSetPackedEntries) {
      unpack(packed);
    }
  }

  /** Adds a member that is not there. */
  public void add(byte[] array, int offset, int length, double score, ValueLimits limits) {
    PackedScores small = packed;
    if (small != null) {
      if (fits(small, length, limits)) {
        small.insert(array, offset, length, score);
        return;
      }
      unpack(small);
    }
    ByteRange member = new ByteRange(array, offset, length);
    if (loan == null) {
      ranks().insert(table().add(ElementTable.hashOf(member), member, score));
    } else {
      Element added = Element.member(member.copy(), score);
      ElementLoans.adding(loan, table(), added, this::restore);
      restore(NONE, added);
    }
  }

  private static boolean fits(PackedScores small, int length, ValueLimits limits) {
    return small.count() < limits.sortedSetPackedEntries
        && length <= limits.sortedSetPackedValueBytes
        && small.usedBytes() + (long) length + 16 <= PackedScores.MAX_BYTES;
  }

  /** Gives a member that is there another score. */
  public void change(byte[] array, int offset, int length, double score) {
    if (packed != null) {
      packed.remove(packed.find(array, offset, length));
      packed.insert(array, offset, length, score);
      return;
    }
    int id = table().find(array, offset, length);
    if (id != NONE) {
      setScore(id, score);
    }
  }

  private void setScore(int id, double score) {
    save(id);
    ranks().setScore(id, score);
  }

  private void save(int id) {
    if (loan != null) {
      ElementLoans.changing(loan, table(), id, 0, this::restore);
    }
  }

  private void restore(int id, @Nullable Element member) {
    if (member == null) {
      remove(id);
    } else if (id == NONE) {
      ranks().insert(table().add(member));
    } else {
      setScore(id, member.score());
    }
  }

  private void unpack(PackedScores small) {
    ElementTable members = new ElementTable(ValueType.SORTED_SET);
    small.visitRange(
        0,
        small.count(),
        (array, offset, length, score) -> {
          ByteRange member = new ByteRange(array, offset, length);
          members.add(ElementTable.hashOf(member), member, score);
          return true;
        });
    index(members);
  }

  private void index(ElementTable members) {
    packed = null;
    table = members;
    ranks = new RankIndex(members);
    for (int id = 0; id < members.size(); id++) {
      ranks.insert(id);
    }
  }

  /** Removes a member; false if there is none. The owner removes a set that became empty. */
  public boolean remove(byte[] array, int offset, int length) {
    if (packed != null) {
      int place = packed.find(array, offset, length);
      if (place >= 0) {
        packed.remove(place);
      }
      return place >= 0;
    }
    int id = table().find(array, offset, length);
    if (id != NONE) {
      remove(id);
    }
    return id != NONE;
  }

  private void remove(int id) {
    save(id);
    ranks().remove(id);
    int last = size() - 1;
    if (id != last) {
      ranks().renumber(last, id);
    }
    table().remove(id);
  }

  /** Removes the members of ranks that exist. */
  public void removeRange(int rank, int count) {
    if (packed != null) {
      packed.removeRange(rank, count);
      return;
    }
    // From the back: members that were added in order then need no other id.
    for (int last = rank + count - 1; last >= rank; last--) {
      remove(ranks().idAt(last));
    }
  }

  // --- as a value

  @Override
  public boolean isLendable() {
    return table != null;
  }

  @Override
  public void attach(@Nullable ValueLoan newLoan) {
    loan = newLoan;
  }

  @Override
  public void preload(int[] hashes, int count) {
    if (table != null) {
      table.preload(hashes, count);
    }
  }

  @Override
  public ValueType type() {
    return ValueType.SORTED_SET;
  }

  @Override
  public String encoding() {
    return packed != null ? "listpack" : "skiplist";
  }

  @Override
  public long sizeBytes() {
    if (packed != null) {
      return OWN_BYTES + packed.sizeBytes();
    }
    return OWN_BYTES + table().sizeBytes() + ranks().sizeBytes();
  }

  @Override
  public int elementCount() {
    return packed != null ? 1 : size();
  }

  @Override
  public void validate() {
    Invariant.check((packed == null) != (table == null), "a sorted set is packed or a table");
    if (packed != null) {
      packed.validate();
      return;
    }
    table().validate();
    ranks().validate();
  }

  @Override
  public void shrinkToFit() {
    if (table != null) {
      table.shrinkToFit();
    }
  }

  @Override
  public Value copy() {
    SortedSetValue copy = new SortedSetValue();
    if (packed != null) {
      copy.packed = packed.copy();
      return copy;
    }
    copy.packed = null;
    copy.table = table().copy();
    copy.ranks = ranks().copy(copy.table);
    return copy;
  }

  @Override
  int packedBytes() {
    return packed != null ? packed.usedBytes() : NOT_PACKED;
  }

  @Override
  void writeTo(ValueOutput out) {
    out.flag(packed != null);
    if (packed != null) {
      packed.writeTo(out);
      return;
    }
    ElementStore members = table().store;
    table()
        .writeTo(
            out,
            id -> {
              out.bytes(members.name(id));
              out.score(members.score(id));
            });
  }

  static SortedSetValue readFrom(ValueInput in) {
    SortedSetValue set = new SortedSetValue();
    if (in.flag()) {
      set.packed = PackedScores.readFrom(in);
      return set;
    }
    ElementTable members = new ElementTable(ValueType.SORTED_SET);
    members.readFrom(in, () -> members.add(Element.member(in.bytes(), in.score())));
    set.index(members);
    return set;
  }
}
