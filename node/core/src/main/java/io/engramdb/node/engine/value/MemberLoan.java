package io.engramdb.node.engine.value;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.HeapCost;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lends a large hash, set or sorted set to commands whose changes must be taken back, which is
 * cheaper than copying it. The collection reports each member before it changes. Nothing else may
 * use the collection until {@link #end}.
 */
@NullMarked
public final class MemberLoan {
  private static final int MIN_MEMBERS = 256;
  private static final int MEMBER_BYTES = 112;

  /** A table ignores the limits, which choose among the packed forms. */
  private static final ValueLimits ANY_LIMITS = new ValueLimits();

  /** The state of a member. A set has no value, and only a sorted set has a score. */
  private record Member(boolean present, Bytes value, double score, long expireAtMs) {
    static final Member ABSENT = new Member(false, Bytes.EMPTY, 0, HashValue.NO_EXPIRY);
  }

  /** The members in which a changed collection differs from the original. Immutable. */
  public static final class Changes {
    public static final Changes NONE = new Changes(Map.of());

    private final Map<Bytes, Member> members;

    private Changes(Map<Bytes, Member> members) {
      this.members = members;
    }

    public int count() {
      return members.size();
    }

    public long heapBytes() {
      long bytes = 0;
      for (Map.Entry<Bytes, Member> each : members.entrySet()) {
        bytes += MEMBER_BYTES + HeapCost.ofArray(each.getKey().length());
        bytes += each.getValue().value().length();
      }
      return bytes;
    }

    /** Makes these changes in the original or in a copy of it. */
    public void applyTo(Value collection) {
      members.forEach((name, member) -> set(collection, ByteRange.of(name.array()), member));
    }
  }

  private final Value collection;
  private final Map<Bytes, Member> originals = new LinkedHashMap<>();

  /** Begins the loan of a collection that {@link #suits}. */
  public MemberLoan(Value collection) {
    this.collection = collection;
    attach(this);
  }

  /** A hash with expiring fields does not suit, because it can be in only one database. */
  public static boolean suits(Value value) {
    boolean isTable =
        value instanceof HashValue hash
            ? !hash.hasExpiringFields() && hash.encoding().equals("hashtable")
            : value instanceof SetValue || value instanceof SortedSetValue;
    return isTable && value.elementCount() >= MIN_MEMBERS;
  }

  /** Restores the members, and returns how they had changed. Its tables may keep another size. */
  public Changes end() {
    attach(null);
    Map<Bytes, Member> changed = new LinkedHashMap<>();
    originals.keySet().forEach(name -> changed.put(name, get(ByteRange.of(name.array()))));
    new Changes(originals).applyTo(collection);
    return new Changes(changed);
  }

  void changing(ByteRange name) {
    originals.computeIfAbsent(Bytes.wrap(name.copy()), _ -> get(name));
  }

  void attach(@Nullable MemberLoan loan) {
    switch (collection) {
      case HashValue hash -> hash.lend(loan);
      case SetValue set -> set.loan = loan;
      default -> ((SortedSetValue) collection).loan = loan;
    }
  }

  private Member get(ByteRange name) {
    if (collection instanceof HashValue hash) {
      ByteRange value = hash.get(name);
      return value == null
          ? Member.ABSENT
          : new Member(true, Bytes.wrap(value.copy()), 0, hash.expireAtMs(name));
    } else if (collection instanceof SetValue set) {
      return new Member(set.contains(name), Bytes.EMPTY, 0, HashValue.NO_EXPIRY);
    }
    double score = ((SortedSetValue) collection).score(name.array(), name.offset(), name.length());
    return new Member(!Double.isNaN(score), Bytes.EMPTY, score, HashValue.NO_EXPIRY);
  }

  private static void set(Value collection, ByteRange name, Member member) {
    switch (collection) {
      case HashValue hash when member.present() -> {
        hash.put(name, ByteRange.of(member.value().array()), ANY_LIMITS);
        if (member.expireAtMs() != HashValue.NO_EXPIRY) {
          hash.expireAt(name, member.expireAtMs());
        }
      }
      case HashValue hash -> hash.remove(name);
      case SetValue set when member.present() -> set.add(name, ANY_LIMITS);
      case SetValue set -> set.remove(name);
      default -> setScore((SortedSetValue) collection, name, member);
    }
  }

  private static void setScore(SortedSetValue set, ByteRange name, Member member) {
    if (!member.present()) {
      set.remove(name.array(), name.offset(), name.length());
    } else if (set.contains(name.array(), name.offset(), name.length())) {
      set.change(name.array(), name.offset(), name.length(), member.score());
    } else {
      set.add(name.array(), name.offset(), name.length(), member.score(), ANY_LIMITS);
    }
  }
}
