package io.engramdb.node.region.journal;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a key held before some operations.
 *
 * <p>A <em>whole</em> base has the value. A <em>partial</em> base of a hash, set or sorted set has
 * only the <em>named</em> members. The others, the <em>rest</em>, are the same as in the live value
 * and stay there. So a member must be named before the live value changes it, and the base must be
 * widened before the live value loses the rest.
 *
 * <p>A {@linkplain Operation#isSweep sweep} may reach into the rest. {@link #fold} then names those
 * members first.
 *
 * <p>Methods that take the live value ignore it if the base is whole.
 */
final class Base {
  private static final int OBJECT_BYTES = 40;

  /** A map entry, its key and its stamp, without the member's bytes. */
  private static final long NAME_BYTES = 104;

  /** A smaller collection is not worth splitting again. */
  private static final int MIN_NARROWED_MEMBERS = 16;

  private @Nullable Value value;
  private long expireAtMs;

  /** Whether a snapshot may still read the value, which must then be copied before a change. */
  private boolean shared;

  /** The newest operation on each named member; null for a whole base. */
  private @Nullable Map<Bytes, Stamp> named;

  private long namedBytes;

  /** Null until the primary has compared a large whole base with the live value. */
  private @Nullable SharedContent sharing;

  /** A whole base that owns the value. */
  Base(@Nullable Value value, long expireAtMs) {
    this.value = value;
    this.expireAtMs = expireAtMs;
  }

  static Base absent() {
    return new Base(null, Entry.NO_EXPIRY);
  }

  /** A whole base of a value that is leaving its key, and so need not be copied. */
  static Base parking(Value value, long expireAtMs) {
    Base base = new Base(value, expireAtMs);
    base.shared = true;
    return base;
  }

  /** A partial base whose collection has those of the named members that existed. */
  static Base partial(Value collection, long expireAtMs, Map<Bytes, Stamp> named) {
    Base base = new Base(collection, expireAtMs);
    base.setNamed(named);
    return base;
  }

  private void setNamed(@Nullable Map<Bytes, Stamp> members) {
    named = members;
    namedBytes = members == null ? 0 : members.keySet().stream().mapToLong(Base::bytesOfName).sum();
  }

  private static long bytesOfName(Bytes member) {
    return NAME_BYTES + member.length();
  }

  /** Null if the key was absent. The collection of a partial base may be empty. */
  @Nullable Value value() {
    return value;
  }

  long expireAtMs() {
    return expireAtMs;
  }

  /** Null for a whole base. */
  @Nullable Map<Bytes, Stamp> named() {
    return named;
  }

  boolean isPartial() {
    return named != null;
  }

  long sizeBytes() {
    return OBJECT_BYTES + namedBytes + (value == null ? 0 : value.sizeBytes());
  }

  /** Whether {@link #noteLiveChange} may find anything. */
  boolean mayShareContent() {
    return sharing != null
        || (named == null && value != null && value.sizeBytes() >= SharedContent.MIN_BYTES);
  }

  /** See {@link SharedContent#update}. */
  void noteLiveChange(@Nullable Value live, boolean mayChangeAllBlocks) {
    if (value != null) {
      sharing = sharing == null ? new SharedContent() : sharing;
      sharing.update(value, live, mayChangeAllBlocks);
    }
  }

  /** The part of {@link #sizeBytes} that belongs to the live value too. */
  long sharedBytes() {
    return sharing == null || value == null ? 0 : Math.min(sharing.bytes(), value.sizeBytes());
  }

  Base copy() {
    Base copy = new Base(value == null ? null : value.copy(), expireAtMs);
    copy.named = named == null ? null : new HashMap<>(named);
    copy.namedBytes = namedBytes;
    return copy;
  }

  /** Whether it has no value, or as a partial base no member. */
  boolean isEmpty() {
    return value == null || (named != null && Members.count(value) == 0);
  }

  /** A copy without content, to which {@link #addPiece} and {@link #addNames} add that again. */
  Base outline() {
    return named == null
        ? new Base(null, expireAtMs)
        : partial(
            Members.newCollection(Objects.requireNonNull(value).type()),
            expireAtMs,
            new HashMap<>());
  }

  void addPiece(Value piece) {
    if (value == null) {
      value = piece;
    } else {
      ValuePieces.join(value, piece);
    }
  }

  /** As {@link #addPiece}, for a step that gets the value so far. */
  void extend(Function<@Nullable Value, Value> step) {
    value = step.apply(value);
  }

  void addNames(Map<Bytes, Stamp> members) {
    Objects.requireNonNull(named).putAll(members);
    namedBytes += members.keySet().stream().mapToLong(Base::bytesOfName).sum();
  }

  /** Whether the live value may change in these members; null stands for all. */
  boolean covers(@Nullable List<byte[]> members) {
    Map<Bytes, Stamp> names = named;
    if (names == null || members == null) {
      return names == null;
    }
    for (byte[] member : members) {
      if (!names.containsKey(Bytes.wrap(member))) {
        return false;
      }
    }
    return true;
  }

  /** Makes {@link #covers} true. */
  void cover(@Nullable List<byte[]> members, @Nullable Value live) {
    Map<Bytes, Stamp> names = named;
    if (names == null) {
      return;
    }
    if (members == null) {
      widen(live);
      return;
    }
    Value collection = Objects.requireNonNull(value);
    for (byte[] member : members) {
      Bytes name = Bytes.wrap(member);
      if (names.putIfAbsent(name, Stamp.ZERO) == null) {
        namedBytes += bytesOfName(name);
        if (live != null && live.type() == collection.type()) {
          Members.copy(live, collection, member);
        }
      }
    }
  }

  private void widen(@Nullable Value live) {
    Value collection = Objects.requireNonNull(value);
    if (hasRest(live)) {
      Value whole = Objects.requireNonNull(live).copy();
      for (Bytes member : Objects.requireNonNull(named).keySet()) {
        Members.remove(whole, member.array());
        Members.copy(collection, whole, member.array());
      }
      value = whole;
    } else if (Members.count(collection) == 0) {
      value = null;
      expireAtMs = Entry.NO_EXPIRY;
    }
    setNamed(null);
  }

  private boolean hasRest(@Nullable Value live) {
    Map<Bytes, Stamp> names = named;
    if (names == null || live == null || live.type() != Objects.requireNonNull(value).type()) {
      return false;
    }
    boolean[] found = {Members.count(live) > names.size()};
    if (!found[0]) {
      Members.forEach(live, member -> found[0] |= !names.containsKey(Bytes.wrap(member)));
    }
    return found[0];
  }

  /** Notes the operation as the newest on its members, unless they have a newer one. */
  void noteOperation(Operation operation) {
    Map<Bytes, Stamp> names = named;
    if (names != null) {
      List<byte[]> members = operation.members();
      Invariant.check(covers(members), "an operation on members that its base lacks");
      for (byte[] member : Objects.requireNonNull(members)) {
        names.merge(Bytes.wrap(member), operation.stamp(), Stamp::max);
      }
    }
  }

  /**
   * Whether a late operation gives the same result if it runs last. That holds if no newer one
   * names its members, and the rest keeps the key alive in any order. The live value must be fresh.
   */
  boolean commutes(Stamp stamp, @Nullable List<byte[]> members, @Nullable Value live) {
    Map<Bytes, Stamp> names = named;
    if (names == null || members == null || members.isEmpty()) {
      return false;
    }
    for (byte[] member : members) {
      if (names.getOrDefault(Bytes.wrap(member), Stamp.ZERO).isAfter(stamp)) {
        return false;
      }
    }
    return live != null && Members.count(live) > names.size();
  }

  /** The members that this base names and the other does not; null if this one is whole. */
  @Nullable List<byte[]> namesBeyond(Base other) {
    Map<Bytes, Stamp> others = other.named;
    return named == null
        ? null
        : named.keySet().stream()
            .filter(member -> others != null && !others.containsKey(member))
            .map(Bytes::array)
            .toList();
  }

  /**
   * Runs operations on the base, which becomes whole if it has no rest or loses it.
   *
   * @return the members that it has named for sweeps
   */
  List<byte[]> fold(List<Operation> operations, @Nullable Value live, Scratch scratch) {
    if (named != null && !hasRest(live)) {
      widen(live);
    }
    PartialSweeps sweeps = null;
    int done = 0;
    for (int i = 0; i < operations.size() && named != null; i++) {
      if (operations.get(i).isSweep() && live instanceof SortedSetValue set) {
        run(operations.subList(done, i), scratch);
        done = i;
        if (named != null) {
          sweeps = sweeps == null ? new PartialSweeps(this, set) : sweeps;
          List<Operation> removal = sweeps.resolve(operations.get(i));
          if (removal == null) {
            widen(live);
          } else {
            run(removal, scratch);
            done++;
          }
        }
      }
    }
    run(operations.subList(done, operations.size()), scratch);
    return sweeps == null ? List.of() : sweeps.named();
  }

  private void run(List<Operation> operations, Scratch scratch) {
    if (shared && !operations.isEmpty()) {
      value = Objects.requireNonNull(value).copy();
      shared = false;
    }
    // The placeholder stands for the rest, so that the key does not become empty.
    byte[] placeholder = named == null ? null : unnamedMember(named);
    if (placeholder != null) {
      Members.add(Objects.requireNonNull(value), placeholder);
    }
    Scratch.Result result = scratch.run(value, expireAtMs, operations);
    value = result.value();
    expireAtMs = result.expireAtMs();
    if (placeholder != null
        && !(value != null
            && Members.areIndependent(value)
            && Members.remove(value, placeholder))) {
      setNamed(null);
    }
  }

  private static byte[] unnamedMember(Map<Bytes, Stamp> names) {
    Bytes candidate = Bytes.EMPTY;
    for (int number = 0; names.containsKey(candidate); number++) {
      candidate = Bytes.utf8("\0rest" + number);
    }
    return candidate.array();
  }

  /** Whether {@link #narrow} needs the live value. */
  boolean mayNarrow(List<Operation> remaining) {
    return named != null
        || (value != null
            && !shared
            && Members.areIndependent(value)
            && Members.count(value) > MIN_NARROWED_MEMBERS + 2L * remaining.size());
  }

  /**
   * Leaves the members to the live value that no remaining operation names, if it agrees on them.
   *
   * @param folded the operations up to this stamp are in the base
   */
  void narrow(Stamp folded, List<Operation> remaining, @Nullable Value live) {
    Value collection = Objects.requireNonNull(value);
    if (live == null || live.type() != collection.type() || !Members.areIndependent(live)) {
      return;
    }
    if (named == null) {
      split(collection, remaining, live);
      return;
    }
    // A new map, because a HashMap never shrinks.
    Map<Bytes, Stamp> kept = new HashMap<>();
    named.forEach(
        (member, newest) -> {
          if (newest.isAfter(folded) || !Members.agree(collection, live, member.array())) {
            kept.put(member, newest);
          } else {
            Members.remove(collection, member.array());
          }
        });
    setNamed(kept);
  }

  private void split(Value whole, List<Operation> remaining, Value live) {
    Map<Bytes, Stamp> names = new HashMap<>();
    for (Operation operation : remaining) {
      List<byte[]> members = operation.members();
      if (members == null) {
        return;
      }
      members.forEach(member -> names.put(Bytes.wrap(member), operation.stamp()));
    }
    differingMembers(whole, live)
        .forEach(member -> names.putIfAbsent(Bytes.wrap(member), Stamp.ZERO));
    if (names.size() < Members.count(whole)) {
      Value part = Members.newCollection(whole.type());
      names.keySet().forEach(member -> Members.copy(whole, part, member.array()));
      value = part;
      setNamed(names);
    }
  }

  /** The members on which two collections of one type disagree. */
  static List<byte[]> differingMembers(Value first, Value second) {
    List<byte[]> differing = new ArrayList<>();
    Members.forEach(
        first,
        member -> {
          if (!Members.agree(first, second, member)) {
            differing.add(member);
          }
        });
    Members.forEach(
        second,
        member -> {
          if (Members.content(first, member) == null) {
            differing.add(member);
          }
        });
    return differing;
  }
}
