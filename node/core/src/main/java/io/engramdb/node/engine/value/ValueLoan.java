package io.engramdb.node.engine.value;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Records the changes of a large value, so that they can be undone and redone at a cost that
 * follows the changes. A value has one open loan at a time. Shard thread only.
 *
 * <p>For the value's database, {@link #end} is an edit: it must weigh the value again, because
 * tables and trees may keep another capacity, and index a hash's next field expiry.
 */
@NullMarked
public final class ValueLoan {
  /** A value of up to this size is copied. */
  private static final int MAX_COPIED_BYTES = 2048;

  /** A step with its actions, and a small member that only they refer to. */
  private static final int STEP_BYTES = 128;

  /** A piece of a value's state. */
  @FunctionalInterface
  public interface Part {
    /** Returns an action that restores the present state. It runs at most once. */
    Runnable capture();
  }

  /** One change. Calls of its methods alternate. */
  interface Step {
    void undo();

    void redo();
  }

  private final Lendable value;
  private final LongConsumer reserve;
  private final List<Step> steps = new ArrayList<>();

  /** The steps that cover all changes of their owners. Null until there is one. */
  private @Nullable Map<Object, Step> byOwner;

  private long heapBytes;

  private ValueLoan(Lendable value, LongConsumer reserve) {
    this.value = value;
    this.reserve = reserve;
    steps.add(new Swap(value));
    value.attach(this);
  }

  /** Whether {@link #begin} returns a loan. */
  public static boolean suits(Value value) {
    return value instanceof Lendable lendable
        && lendable.isLendable()
        && value.sizeBytes() > MAX_COPIED_BYTES;
  }

  /**
   * Begins a loan, or returns null if {@link Value#copy} is cheap.
   *
   * @param reserve receives the growth of {@link #heapBytes}. It may call {@link #keep}. If it
   *     throws, the value is unusable until {@link #end}
   */
  public static @Nullable ValueLoan begin(Value value, LongConsumer reserve) {
    return suits(value) ? new ValueLoan((Lendable) value, reserve) : null;
  }

  /** Closes the loan and keeps the changes. */
  public void keep() {
    value.attach(null);
  }

  /** Closes the loan and undoes the changes. */
  public void end() {
    value.attach(null);
    steps.reversed().forEach(Step::undo);
  }

  /** Redoes the changes and opens the loan again. The value must be as {@link #end} has left it. */
  public void resume() {
    steps.forEach(Step::redo);
    value.attach(this);
  }

  /** The memory of the records, without the large members that the value has gained or lost. */
  public long heapBytes() {
    return heapBytes;
  }

  /** The number of records, which measures the work of {@link #end} and {@link #resume}. */
  public long records() {
    return steps.stream()
        .mapToLong(step -> step instanceof ByteChanges bytes ? bytes.count() : 1)
        .sum();
  }

  /** Records a change that the value makes next, as its inverse and itself. */
  public void record(Runnable undo, Runnable redo) {
    charge(STEP_BYTES);
    steps.add(new Inverse(undo, redo));
  }

  /** Saves a part before it changes. */
  public void save(Part part) {
    save(0, part);
  }

  /** As {@link #save(Part)}, for a part whose state takes this much memory. */
  void save(long bytes, Part part) {
    charge(STEP_BYTES + bytes);
    steps.add(new Swap(part));
  }

  /**
   * Saves a part before its first change. No other record may depend on its state.
   *
   * @return the first part that was saved for an equal owner
   */
  public Part saveOnce(Object owner, Part part) {
    if (byOwner().get(owner) instanceof Swap saved) {
      return saved.part;
    }
    save(part);
    byOwner().put(owner, steps.getLast());
    return part;
  }

  /** Saves bytes before they change. No other record may depend on the array's content. */
  public void saveBytes(byte[] array, int from, int length) {
    ByteChanges changes = (ByteChanges) byOwner().get(array);
    if (changes == null) {
      charge(STEP_BYTES);
      changes = new ByteChanges(array);
      steps.add(changes);
      byOwner().put(array, changes);
    }
    charge(ByteChanges.heapBytesOf(length));
    changes.save(from, length);
  }

  /** Counts memory that a record holds besides itself. */
  public void charge(long bytes) {
    reserve.accept(bytes);
    heapBytes += bytes;
  }

  private Map<Object, Step> byOwner() {
    if (byOwner == null) {
      byOwner = new HashMap<>();
    }
    return byOwner;
  }

  private record Inverse(Runnable backward, Runnable forward) implements Step {
    @Override
    public void undo() {
      backward.run();
    }

    @Override
    public void redo() {
      forward.run();
    }
  }

  /** Exchanges the state of a part for its other one. */
  private static final class Swap implements Step {
    private final Part part;
    private Runnable other;

    Swap(Part part) {
      this.part = part;
      other = part.capture();
    }

    @Override
    public void undo() {
      Runnable present = part.capture();
      other.run();
      other = present;
    }

    @Override
    public void redo() {
      undo();
    }
  }
}
