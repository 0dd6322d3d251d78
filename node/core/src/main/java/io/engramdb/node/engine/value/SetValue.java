package io.engramdb.node.engine.value;

import static io.engramdb.node.engine.value.ElementTable.NONE;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.dict.ByteHash;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A set: sorted integers while all members are integers and few, a {@link Listpack} while they are
 * few and short, an {@link ElementTable} from then on (never back, as in Redis 7.2).
 *
 * <p>Members that are integers are shown as such by the small forms; a table shows text only. Shard
 * thread only.
 */
public final class SetValue extends Value implements Lendable {

  private static final long OWN_BYTES = ObjectSize.of(4, 0);

  /** Exactly one of the three is there. */
  private @Nullable IntegerSet integers;

  private @Nullable Listpack packed;
  private @Nullable ElementTable table;

  private @Nullable ValueLoan loan;

  public SetValue() {
    this(new IntegerSet(), null);
  }

  private SetValue(@Nullable IntegerSet integers, @Nullable Listpack packed) {
    this.integers = integers;
    this.packed = packed;
  }

  public int size() {
    if (integers != null) {
      return integers.count();
    }
    return packed != null ? packed.count() : table().size();
  }

  // --- asking

  public boolean contains(byte[] array, int offset, int length) {
    if (table != null) {
      return table.find(array, offset, length) != NONE;
    }
    if (DecimalLong.isLong(array, offset, length)) {
      return contains(DecimalLong.parseLong(array, offset, length));
    }
    return packed != null && packed.find(new ByteRange(array, offset, length), packed.first()) >= 0;
  }

  public boolean contains(ByteRange member) {
    return contains(member.array(), member.offset(), member.length());
  }

  /** Whether the decimal form of an integer is a member. */
  public boolean contains(long value) {
    if (integers != null) {
      return integers.contains(value);
    }
    if (packed != null) {
      return packed.findInteger(value, packed.first()) >= 0;
    }
    byte[] text = DecimalLong.bytes(value);
    return contains(text, 0, text.length);
  }

  /** Visits all members, until the visitor has seen enough. */
  public void forEach(ElementVisitor visitor) {
    if (integers != null) {
      for (int i = 0; i < integers.count() && visitor.integer(integers.get(i)); i++) {}
    } else if (packed != null) {
      packed.forEach(visitor);
    } else {
      ElementStore members = table().store;
      ScoredVisitor texts = texts(visitor);
      for (int id = 0; id < members.size() && members.visit(id, texts); id++) {}
    }
  }

  /**
   * Visits some members; see {@link ElementTable#scan}. A small set is visited whole.
   *
   * @return the next cursor, 0 at the end
   */
  public long scan(long cursor, ElementVisitor visitor) {
    if (table != null) {
      return table.scan(cursor, byId(visitor));
    }
    forEach(visitor);
    return 0;
  }

  /** Visits one member, all with the same chance; the set must not be empty. */
  public void visitRandom(RandomGenerator random, ElementVisitor visitor) {
    if (integers != null) {
      visitor.integer(integers.get(random.nextInt(integers.count())));
    } else if (packed != null) {
      packed.visit(packed.seek(random.nextInt(packed.count())), visitor);
    } else {
      table().store.visit(random.nextInt(size()), texts(visitor));
    }
  }

  /**
   * Visits {@code count} different members chosen at random.
   *
   * @param count less than {@link #size}
   */
  public void visitSample(int count, RandomGenerator random, ElementVisitor visitor) {
    if (table != null && table.isSparseSample(count)) {
      table.sample(count, random, byId(visitor));
      return;
    }
    forEach(new SelectionSample(size(), count, random, visitor));
  }

  private static ScoredVisitor texts(ElementVisitor visitor) {
    return (array, offset, length, _) -> visitor.text(array, offset, length);
  }

  private IntConsumer byId(ElementVisitor visitor) {
    ElementStore members = table().store;
    ScoredVisitor texts = texts(visitor);
    return id -> members.visit(id, texts);
  }

  @Override
  @Nullable ElementTable elements() {
    return table;
  }

  private ElementTable table() {
    ElementTable present = table;
    if (present == null) {
      throw new IllegalStateException("the set is no table");
    }
    return present;
  }

  // --- changing

  /**
   * An empty set for members to come.
   *
   * @param integers whether the first of them is an integer
   */
  public static SetValue of(boolean integers, int members, ValueLimits limits) {
    SetValue set = new SetValue();
    if (integers && members <= limits.setIntegerEntries) {
      return set;
    }
    if (members <= limits.setPackedEntries) {
      set.integers = null;
      set.packed = new Listpack();
    } else {
      set.makeTable();
    }
    return set;
  }

  /** To be called before a command adds that many members: a set that will be large is made so. */
  public void expect(int members, ValueLimits limits) {
    if ((integers != null && members > limits.setIntegerEntries)
        || (packed != null && members > limits.setPackedEntries)) {
      makeTable();
    }
  }

  /** Adds a member; false if it is there. */
  public boolean add(ByteRange member, ValueLimits limits) {
    return add(member.array(), member.offset(), member.length(), limits);
  }

  /** As {@link #add(ByteRange, ValueLimits)}. */
  public boolean add(byte[] array, int offset, int length, ValueLimits limits) {
    if (table != null) {
      return addToTable(array, offset, length);
    }
    if (DecimalLong.isLong(array, offset, length)) {
      return add(DecimalLong.parseLong(array, offset, length), limits);
    }
    if (integers != null) {
      leaveIntegers(length, limits);
      if (packed == null) {
        return addToTable(array, offset, length);
      }
      packed.append(new ByteRange(array, offset, length));
      return true;
    }
    Listpack small = packed();
    ByteRange member = new ByteRange(array, offset, length);
    if (small.find(member, small.first()) >= 0) {
      return false;
    }
    if (!fits(small, length, limits)) {
      makeTable();
      return addToTable(array, offset, length);
    }
    small.append(member);
    return true;
  }

  /** Adds the decimal form of an integer; false if it is there. */
  public boolean add(long value, ValueLimits limits) {
    if (integers != null) {
      boolean added = integers.add(value);
      if (added && integers.count() > limits.setIntegerEntries) {
        makeTable();
      }
      return added;
    }
    if (packed != null) {
      if (packed.findInteger(value, packed.first()) >= 0) {
        return false;
      }
      if (fits(packed, DecimalLong.lengthOf(value), limits)) {
        packed.append(value);
        return true;
      }
      makeTable();
    }
    byte[] text = DecimalLong.bytes(value);
    return addToTable(text, 0, text.length);
  }

  private Listpack packed() {
    Listpack present = packed;
    if (present == null) {
      throw new IllegalStateException("the set is not packed");
    }
    return present;
  }

  private static boolean fits(Listpack small, int length, ValueLimits limits) {
    return small.count() < limits.setPackedEntries
        && length <= limits.setPackedValueBytes
        && small.formatBytes() + length + 16 <= Listpack.MAX_BYTES;
  }

  /** Makes room for a first member that is no integer: a listpack or a table. */
  private void leaveIntegers(int length, ValueLimits limits) {
    IntegerSet few = integers;
    if (few == null) {
      return;
    }
    int count = few.count();
    int longest = 0;
    if (count > 0) {
      longest =
          Math.max(DecimalLong.lengthOf(few.get(0)), DecimalLong.lengthOf(few.get(count - 1)));
    }
    if (count < limits.setPackedEntries
        && Math.max(length, longest) <= limits.setPackedValueBytes) {
      Listpack small = new Listpack();
      for (int i = 0; i < count; i++) {
        small.append(few.get(i));
      }
      packed = small;
      integers = null;
    } else {
      makeTable();
    }
  }

  private void makeTable() {
    ElementTable members = new ElementTable(ValueType.SET);
    forEach(
        new ElementVisitor() {
          @Override
          public boolean text(byte[] array, int offset, int length) {
            ByteRange member = new ByteRange(array, offset, length);
            members.add(ElementTable.hashOf(member), member, ElementTable.NO_TEXT);
            return true;
          }

          @Override
          public boolean integer(long value) {
            byte[] text = DecimalLong.bytes(value);
            return text(text, 0, text.length);
          }
        });
    integers = null;
    packed = null;
    table = members;
  }

  private boolean addToTable(byte[] array, int offset, int length) {
    ElementTable members = table();
    int hash = ByteHash.of(array, offset, length);
    if (members.find(hash, array, offset, length) != NONE) {
      return false;
    }
    ByteRange member = new ByteRange(array, offset, length);
    if (loan == null) {
      members.add(hash, member, ElementTable.NO_TEXT);
    } else {
      Element added = Element.member(member.copy(), 0);
      ElementLoans.adding(loan, members, added, this::restore);
      members.add(hash, added);
    }
    return true;
  }

  private void restore(int id, @Nullable Element member) {
    if (member == null) {
      table().remove(id);
    } else if (id == NONE) {
      table().add(member);
    }
  }

  /** Removes a member; false if there is none. The owner removes a set that became empty. */
  public boolean remove(ByteRange member) {
    byte[] array = member.array();
    int offset = member.offset();
    int length = member.length();
    if (table != null) {
      int id = table.find(member);
      if (id == NONE) {
        return false;
      }
      if (loan != null) {
        ElementLoans.changing(loan, table, id, 0, this::restore);
      }
      table.remove(id);
      return true;
    }
    if (packed != null) {
      int place = packed.find(member, packed.first());
      if (place >= 0) {
        packed.remove(place);
      }
      return place >= 0;
    }
    return integers != null
        && DecimalLong.isLong(array, offset, length)
        && integers.remove(DecimalLong.parseLong(array, offset, length));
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
    return ValueType.SET;
  }

  @Override
  public String encoding() {
    if (integers != null) {
      return "intset";
    }
    return packed != null ? "listpack" : "hashtable";
  }

  @Override
  public long sizeBytes() {
    if (integers != null) {
      return OWN_BYTES + integers.sizeBytes();
    }
    if (packed != null) {
      return OWN_BYTES + packed.sizeBytes();
    }
    return OWN_BYTES + table().sizeBytes();
  }

  @Override
  public int elementCount() {
    return table == null ? 1 : size();
  }

  @Override
  public void validate() {
    int forms = (integers == null ? 0 : 1) + (packed == null ? 0 : 1) + (table == null ? 0 : 1);
    Invariant.check(forms == 1, "a set has %d forms", forms);
    if (integers != null) {
      integers.validate();
      return;
    }
    if (packed != null) {
      packed.validate();
      return;
    }
    table().validate();
  }

  @Override
  public void shrinkToFit() {
    if (table != null) {
      table.shrinkToFit();
    }
  }

  @Override
  public Value copy() {
    SetValue copy = new SetValue();
    copy.integers = integers == null ? null : integers.copy();
    copy.packed = packed == null ? null : packed.copy();
    copy.table = table == null ? null : table.copy();
    return copy;
  }

  @Override
  int packedBytes() {
    if (integers != null) {
      return integers.usedBytes();
    }
    return packed != null ? packed.usedBytes() : NOT_PACKED;
  }

  @Override
  void writeTo(ValueOutput out) {
    out.flag(integers != null);
    out.flag(packed != null);
    if (integers != null) {
      integers.writeTo(out);
    } else if (packed != null) {
      packed.writeTo(out);
    } else {
      table().writeTo(out, id -> out.bytes(table().store.name(id)));
    }
  }

  static SetValue readFrom(ValueInput in) {
    boolean isIntegers = in.flag();
    boolean isPacked = in.flag();
    SetValue set =
        new SetValue(
            isIntegers ? IntegerSet.readFrom(in) : null, isPacked ? Listpack.readFrom(in) : null);
    if (!isIntegers && !isPacked) {
      ElementTable members = new ElementTable(ValueType.SET);
      members.readFrom(in, () -> members.add(Element.member(in.bytes(), 0)));
      set.table = members;
    }
    return set;
  }
}
