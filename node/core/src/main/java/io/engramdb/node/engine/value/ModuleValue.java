package io.engramdb.node.engine.value;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A value of a type that a feature registers; Redis calls it a module value. Snapshots, DUMP, the
 * flash tier and all digests use what {@link #save} writes.
 *
 * <p>Call {@code Keyspace.edit} before every change, and change nothing in a read: a snapshot may
 * call {@link #save} on another thread until the next edit.
 *
 * <p>A value moves between shards as one RESTORE, so its commands must keep it below {@code
 * MemoryBudget.valueLimitBytes}, unless its type is <em>divisible</em>: its feature has a {@code
 * ValueDivider} for it. Such a value may fill the shard, and is never held twice. It must save
 * itself in small items, and its {@link #copy} must share its content, because every snapshot takes
 * one. An edit then copies only the part that it changes, and reports that to {@code
 * CommandMemory.replace}.
 */
public abstract non-sealed class ModuleValue extends Value {

  /** Some elements as rows of texts, and the number of all elements. */
  public record Preview(List<List<byte[]>> rows, long elements) {}

  public abstract ModuleType moduleType();

  /**
   * Writes the content in the type's current encoding. Equal values must write equal items on every
   * node, and the items should take no more memory than {@link #sizeBytes}.
   */
  public abstract void save(ModuleOutput out);

  /** The value for {@code engram rdb dump}: one line of JSON, or null to show the saved items. */
  public byte @Nullable [] describe() {
    return null;
  }

  /** The first elements for the console's history, or null to show {@link #describe}. */
  public @Nullable Preview preview(int maxRows) {
    return null;
  }

  /**
   * The commands that turn an older value of the key into this one, and keep its expiry time. A
   * region logs them after a conflict. With null, it logs the whole value unless both are equal.
   */
  public @Nullable List<byte[][]> commandsFrom(byte[] key, ModuleValue older) {
    return null;
  }

  /**
   * Whether {@link #copy} shares all content. A snapshot then takes a copy, as it does of a
   * divisible value. Otherwise the first edit during a snapshot saves all items.
   */
  public boolean copiesInConstantTime() {
    return false;
  }

  /** A copy that is used only while this value stays unchanged, and so may read its caches. */
  public Value copyForDraft() {
    return copy();
  }

  /**
   * Whether a cache inside the value, such as an index, is incomplete. The shard builds it for a
   * value that it loads or adds, and after {@code Keyspace.requestUpkeep}.
   */
  public boolean needsUpkeep() {
    return false;
  }

  /** Takes one short step towards a complete cache. Changes no saved item, and not the size. */
  public void upkeep() {}

  /** Whether only Redis 8.8's RDB version has a form for it. */
  public final boolean isOfRedis88() {
    return moduleType().name().equals(ModuleType.ARRAY);
  }

  @Override
  public final ValueType type() {
    return ValueType.MODULE;
  }

  @Override
  public String encoding() {
    return "raw";
  }

  @Override
  final void writeTo(ValueOutput out) {
    save(new ModuleCodec.Output(out));
  }

  @Override
  public final boolean changesWithoutEdit() {
    return false;
  }

  /** Compares identities, by which snapshots track the values that they share. */
  @Override
  public final boolean equals(@Nullable Object other) {
    return this == other;
  }

  @Override
  public final int hashCode() {
    return System.identityHashCode(this);
  }
}
