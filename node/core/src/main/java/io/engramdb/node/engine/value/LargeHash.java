package io.engramdb.node.engine.value;

import static io.engramdb.node.engine.value.ElementTable.NONE;
import static io.engramdb.node.engine.value.HashValue.NO_EXPIRY;

import io.engramdb.node.base.Invariant;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a hash that has outgrown its packed form, or of which some expire. Methods name a
 * field by its id, which is valid until the next removal. Shard thread only.
 */
final class LargeHash {
  private static final long OWN_BYTES = ObjectSize.of(3, 2);

  final ElementTable table;

  /** Present once a field has had an expiry. */
  private @Nullable FieldExpiryHeap expiries;

  /** Whether the arrays of isolated values must never change; see {@link HashValue#shareValues}. */
  boolean sharesValues;

  /** Whether it would be packed if no field had ever expired. */
  boolean small;

  @Nullable ValueLoan loan;

  LargeHash() {
    this(new ElementTable(ValueType.HASH));
  }

  private LargeHash(ElementTable table) {
    this.table = table;
  }

  ByteRange name(int id) {
    return table.store.name(id);
  }

  ByteRange value(int id) {
    return table.store.value(id);
  }

  /** Adds a field whose name is absent. */
  void add(int hash, ByteRange name, ByteRange value) {
    if (loan == null) {
      table.add(hash, name, value);
    } else {
      Element field = Element.field(name.copy(), value.copy(), NO_EXPIRY);
      ElementLoans.adding(loan, table, field, this::restore);
      table.add(hash, field);
    }
  }

  /** Replaces the value of a field, and keeps its expiry. */
  void setValue(int id, ByteRange value) {
    int length = value.length();
    save(id, length);
    byte[] old = table.store.isolatedValue(id);
    boolean staysShared = old != null && sharesValues && length >= HashValue.MIN_SHARED_BYTES;
    if (!ElementStore.isLong(length) && !staysShared) {
      table.setValue(id, value);
    } else if (old != null && old.length == length && mayOverwriteArrays()) {
      System.arraycopy(value.array(), value.offset(), old, 0, length);
    } else {
      table.setIsolatedValue(id, value.copy());
    }
  }

  private boolean mayOverwriteArrays() {
    return loan == null && !sharesValues && table.images == null;
  }

  /** Gives a value an array of its own. The content stays, so a loan needs no record. */
  void isolateValue(int id) {
    if (table.store.isolatedValue(id) == null) {
      table.setIsolatedValue(id, value(id).copy());
    }
  }

  void remove(int id) {
    save(id, 0);
    if (expiries != null && expires(id)) {
      expiries.remove(id);
    }
    table.remove(id);
    if (expiries != null && id < table.size() && expires(id)) {
      expiries.renumbered(id);
    }
  }

  private void save(int id, int newValueLength) {
    if (loan != null) {
      int valueBytes =
          Math.max(
              ElementStore.copiedBytes(value(id).length()),
              ElementStore.copiedBytes(newValueLength));
      ElementLoans.changing(loan, table, id, valueBytes, this::restore);
    }
  }

  private void restore(int id, @Nullable Element field) {
    if (field == null) {
      remove(id);
    } else if (id == NONE) {
      setExpiry(table.add(field), field.expireAtMs());
    } else {
      if (field.isolated()) {
        table.setIsolatedValue(id, field.value());
      } else {
        table.setValue(id, ByteRange.of(field.value()));
      }
      setExpiry(id, field.expireAtMs());
    }
  }

  // --- expiry of fields

  /** Null if no field has ever had an expiry. */
  @Nullable FieldExpiryHeap expiries() {
    return expiries;
  }

  /** When a field expires, or {@link HashValue#NO_EXPIRY}. */
  long expireAtMs(int id) {
    return expiries == null ? NO_EXPIRY : table.store.expireAtMs(id);
  }

  private boolean expires(int id) {
    return expireAtMs(id) != NO_EXPIRY;
  }

  /** Sets or, with {@link HashValue#NO_EXPIRY}, removes an expiry. Returns whether it changed. */
  boolean setExpiry(int id, long timeMs) {
    long oldMs = expireAtMs(id);
    if (oldMs == timeMs) {
      return false;
    }
    save(id, 0);
    if (expiries == null) {
      expiries = new FieldExpiryHeap(table.store);
    }
    if (timeMs == NO_EXPIRY) {
      expiries.remove(id);
    }
    table.setExpireAtMs(id, timeMs);
    if (oldMs == NO_EXPIRY) {
      expiries.add(id, timeMs);
    } else if (timeMs != NO_EXPIRY) {
      expiries.update(id, timeMs);
    }
    return true;
  }

  /** Whether some field is hidden because its time has passed. */
  boolean hidesAny() {
    return expiries != null && expiries.hidesAny();
  }

  boolean hides(int id) {
    return expiries != null && expires(id) && expireAtMs(id) <= expiries.shownAsOfMs;
  }

  int hiddenCount() {
    return expiries == null ? 0 : expiries.countDue(expiries.shownAsOfMs);
  }

  // --- as a whole

  long sizeBytes() {
    return OWN_BYTES + table.sizeBytes() + (expiries == null ? 0 : expiries.sizeBytes());
  }

  LargeHash copy() {
    LargeHash copy = new LargeHash(table.copy());
    copy.small = small;
    if (expiries != null && expiries.size() > 0) {
      copy.expiries = new FieldExpiryHeap(copy.table.store);
      for (int id = 0; id < table.size(); id++) {
        if (expires(id)) {
          copy.expiries.add(id, expireAtMs(id));
        }
      }
    }
    return copy;
  }

  /** Checks the fields and their expiries; walks everything. */
  void validate() {
    table.validate();
    int expiring = 0;
    for (int id = 0; id < table.size(); id++) {
      long timeMs = table.store.expireAtMs(id);
      if (timeMs != NO_EXPIRY) {
        expiring++;
        Invariant.check(
            expiries != null && expiries.timeMs(id) == timeMs, "field %d has two expiries", id);
      }
    }
    if (expiries != null) {
      int indexed = expiries.size();
      Invariant.check(expiring == indexed, "%d fields expire, indexed %d", expiring, indexed);
      expiries.validate();
    }
  }

  void writeTo(ValueOutput out) {
    out.flag(small);
    table.writeTo(
        out,
        id -> {
          out.bytes(name(id));
          out.bytes(value(id));
          out.number(expireAtMs(id) - NO_EXPIRY);
        });
  }

  static LargeHash readFrom(ValueInput in) {
    LargeHash hash = new LargeHash();
    hash.small = in.flag();
    hash.table.readFrom(
        in,
        () -> hash.restore(NONE, Element.field(in.bytes(), in.bytes(), in.number() + NO_EXPIRY)));
    return hash;
  }
}
