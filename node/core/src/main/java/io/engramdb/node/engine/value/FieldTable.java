package io.engramdb.node.engine.value;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.engine.dict.Dictionary;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a hash that has outgrown its packed form, or of which some expire. Shard thread
 * only.
 */
final class FieldTable {

  /** This object and its dictionary without buckets, bytes. */
  private static final int OWN_BYTES = 40 + Dictionary.OBJECT_BYTES;

  final Dictionary<HashField> fields = new Dictionary<>();

  /** Bytes of the fields. */
  private long fieldBytes;

  /** There once a field has had an expiry. */
  private @Nullable FieldExpiries expiries;

  /** Whether somebody still reads the values that there were; null once nobody does. */
  @Nullable BooleanSupplier isRead;

  /** Whether the arrays of the values must never change; see {@link HashValue#shareValues}. */
  boolean sharesValues;

  /** Whether it would be packed if no field had ever expired. */
  boolean small;

  @Nullable ValueLoan loan;

  FieldTable(int expectedFields) {
    fields.reserve(expectedFields);
  }

  @Nullable HashField find(ByteRange name) {
    int hash = ByteHash.of(name.array(), name.offset(), name.length());
    return fields.find(hash, name.array(), name.offset(), name.length());
  }

  /** Adds a field whose name is not there. */
  void add(ByteRange name, ByteRange value) {
    byte[] nameCopy = name.copy();
    add(new HashField(nameCopy, ByteHash.of(nameCopy, 0, nameCopy.length), value.copy()));
  }

  private void add(HashField field) {
    if (loan != null) {
      loan.record(() -> remove(field), () -> add(field));
    }

    fields.add(field);
    fieldBytes += sizeOf(field);
  }

  /** Exchanges the value of a field; its expiry stays. */
  void setValue(HashField field, ByteRange value) {
    if (field.value.length == value.length() && loan == null && mayOverwrite()) {
      System.arraycopy(value.array(), value.offset(), field.value, 0, value.length());
    } else {
      replaceValue(field, value.copy());
    }
  }

  private void replaceValue(HashField field, byte[] value) {
    if (loan != null) {
      byte[] old = field.value;
      loan.record(() -> replaceValue(field, old), () -> replaceValue(field, value));
    }
    fieldBytes -= sizeOf(field);
    field.value = value;
    fieldBytes += sizeOf(field);
  }

  private boolean mayOverwrite() {
    BooleanSupplier reader = isRead;
    if (reader != null && !reader.getAsBoolean()) {
      isRead = null;
    }
    return isRead == null && !sharesValues;
  }

  void remove(HashField field) {
    persist(field);
    if (loan != null) {
      loan.record(() -> add(field), () -> remove(field));
    }

    fields.remove(field);
    fieldBytes -= sizeOf(field);
  }

  // --- expiry of fields

  /** What is known of expiries; null if no field ever had one. */
  @Nullable FieldExpiries expiries() {
    return expiries;
  }

  /** When a field expires, or {@link HashValue#NO_EXPIRY}. */
  long expireAtMs(HashField field) {
    FieldExpiries times = expiries;
    return times != null && field instanceof ExpiringField expiring
        ? times.timeMs(expiring)
        : HashValue.NO_EXPIRY;
  }

  /** Sets when a field expires. */
  void expireAt(HashField field, long timeMs) {
    FieldExpiries times = expiries;
    if (times == null) {
      times = new FieldExpiries();
      expiries = times;
    }
    if (field instanceof ExpiringField expiring) {
      saveExpiry(expiring);
      times.update(expiring, timeMs);
      return;
    }
    remove(field);
    ExpiringField expiring = new ExpiringField(field.key, field.hash, field.value);
    add(expiring);
    expireAt(expiring, timeMs);
  }

  private void saveExpiry(ExpiringField field) {
    if (loan != null) {
      loan.save(
          () -> {
            long timeMs = expireAtMs(field);
            return timeMs == HashValue.NO_EXPIRY
                ? () -> persist(field)
                : () -> expireAt(field, timeMs);
          });
    }
  }

  /** Makes a field permanent; false if it was. */
  boolean persist(HashField field) {
    FieldExpiries times = expiries;
    if (times == null || !(field instanceof ExpiringField expiring) || expiring.place < 0) {
      return false;
    }
    saveExpiry(expiring);
    times.remove(expiring);
    return true;
  }

  /** Whether some field may be hidden. */
  boolean hidesAny() {
    FieldExpiries times = expiries;
    return times != null && times.hidesAny();
  }

  /** Whether a field is hidden because its time has passed. */
  boolean hides(HashField field) {
    FieldExpiries times = expiries;
    return times != null
        && field instanceof ExpiringField expiring
        && expiring.place >= 0
        && times.timeMs(expiring) <= times.shownAsOfMs;
  }

  int hiddenCount() {
    FieldExpiries times = expiries;
    return times == null ? 0 : times.countDue(times.shownAsOfMs);
  }

  private static long sizeOf(HashField field) {
    return field.objectBytes()
        + HeapSize.ofArray(field.key.length)
        + HeapSize.ofArray(field.value.length);
  }

  long sizeBytes() {
    FieldExpiries times = expiries;
    return OWN_BYTES
        + HeapSize.ofReferences(fields.weighedBuckets())
        + fieldBytes
        + (times == null ? 0 : times.weight());
  }

  FieldTable copy() {
    FieldTable copy = new FieldTable(fields.size());
    copy.small = small;
    fields.forEach(
        field -> {
          byte[] value = Arrays.copyOf(field.value, field.value.length);
          long timeMs = expireAtMs(field);
          if (timeMs == HashValue.NO_EXPIRY) {
            copy.add(new HashField(field.key, field.hash, value));
          } else {
            ExpiringField twin = new ExpiringField(field.key, field.hash, value);
            copy.add(twin);
            copy.expireAt(twin, timeMs);
          }
        });
    return copy;
  }

  /** Checks fields, their expiries and their weight; walks everything. */
  void validate() {
    fields.validate();
    long[] bytes = {0};
    int[] expiring = {0};
    fields.forEach(
        field -> {
          bytes[0] += sizeOf(field);
          expiring[0] += expireAtMs(field) == HashValue.NO_EXPIRY ? 0 : 1;
        });
    Invariant.check(bytes[0] == fieldBytes, "fields weigh %d, accounted %d", bytes[0], fieldBytes);
    FieldExpiries times = expiries;
    int indexed = times == null ? 0 : times.size();
    Invariant.check(expiring[0] == indexed, "%d fields expire, indexed %d", expiring[0], indexed);
    if (times != null) {
      times.validate();
    }
  }

  void writeTo(ValueOutput out) {
    out.flag(small);
    out.dictionary(
        fields,
        field -> {
          out.bytes(field.key);
          out.bytes(field.value);
          out.flag(field instanceof ExpiringField);
          out.number(expireAtMs(field) - HashValue.NO_EXPIRY);
        });
  }

  static FieldTable readFrom(ValueInput in) {
    FieldTable table = new FieldTable(0);
    table.small = in.flag();
    in.dictionary(table.fields, () -> table.readField(in));
    return table;
  }

  private HashField readField(ValueInput in) {
    byte[] name = in.bytes();
    byte[] value = in.bytes();
    int hash = ByteHash.of(name, 0, name.length);
    HashField field =
        in.flag() ? new ExpiringField(name, hash, value) : new HashField(name, hash, value);
    long timeMs = in.number() + HashValue.NO_EXPIRY;
    if (timeMs != HashValue.NO_EXPIRY) {
      expireAt(field, timeMs);
    }
    fieldBytes += sizeOf(field);
    return field;
  }
}
