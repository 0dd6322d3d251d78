package io.engramdb.snapshot.rdb;

import io.engramdb.snapshot.rdb.encoding.ListpackCursor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the hashes of version 15 whose field names are stored apart from their values, as a
 * <em>template</em>. A visitor gets ordinary hashes.
 */
@NullMarked
final class HashTemplates {
  private static final int PACKED_NAMES = 0;
  private static final int PLAIN_NAMES = 1;

  /** The array header of a name, and the reference to it in a growing list. */
  private static final int NAME_OVERHEAD_BYTES = 32;

  private final RdbInput input;
  private final ValueReader values;
  private final long limitBytes;
  private final ListpackCursor listpack = new ListpackCursor();
  private final Map<Long, List<byte[]>> byId = new HashMap<>();
  private long heldBytes;

  HashTemplates(RdbInput input, ValueReader values, RdbLimits limits) {
    this.input = input;
    this.values = values;
    limitBytes = limits.stringSizeBytes();
  }

  /** Reads a template that later keys of the file refer to. */
  void define() throws IOException {
    long start = input.offset();
    long id = input.readLength();
    if (byId.put(id, plainNames()) != null) {
      throw input.fault(RdbFault.DUPLICATE, start, "hash template " + id + " is there twice");
    }
  }

  void read(int type, RdbKey key, RdbVisitor visitor) throws IOException {
    long heldBefore = heldBytes;
    switch (type) {
      case RdbValueType.HASH_TEMPLATE_LISTPACK -> {
        List<byte[]> names = ownNames();
        // The id means something only to the server that wrote it.
        openValues();
        packedValues(names, key, visitor);
      }
      case RdbValueType.HASH_TEMPLATE_LISTPACK_REFERENCE ->
          packedValues(template(openValues()), key, visitor);
      case RdbValueType.HASH_TEMPLATE_ARRAY -> plainValues(ownNames(), key, visitor);
      default -> plainValues(template(input.readLength()), key, visitor);
    }
    heldBytes = heldBefore;
  }

  private List<byte[]> template(long id) throws RdbException {
    List<byte[]> names = byId.get(id);
    if (names == null) {
      throw malformed("hash template " + id + " is not defined");
    }
    return names;
  }

  private List<byte[]> ownNames() throws IOException {
    long format = input.readLength();
    if (format == PLAIN_NAMES) {
      return plainNames();
    } else if (format != PACKED_NAMES) {
      throw malformed("format " + format + " of a hash template's fields is unknown");
    }
    List<byte[]> names = new ArrayList<>();
    values.open(listpack);
    while (values.next(listpack)) {
      names.add(hold(listpack.bytes()));
    }
    return requireAny(names);
  }

  private List<byte[]> plainNames() throws IOException {
    List<byte[]> names = new ArrayList<>();
    for (long left = input.readCount(1); left > 0; left--) {
      names.add(hold(input.readString()));
    }
    return requireAny(names);
  }

  private byte[] hold(byte[] name) throws RdbException {
    long bytes = (long) name.length + NAME_OVERHEAD_BYTES;
    heldBytes += bytes;
    if (heldBytes > limitBytes) {
      throw input.fault(
          RdbFault.LIMIT,
          input.offset(),
          "the hash templates are larger than the limit of " + limitBytes + " bytes");
    }
    input.memory().retain(bytes);
    return name;
  }

  private List<byte[]> requireAny(List<byte[]> names) throws RdbException {
    if (names.isEmpty()) {
      throw malformed("a hash template has no fields");
    }
    return names;
  }

  /** Returns the template's id, which precedes the values in their listpack. */
  private long openValues() throws IOException {
    values.open(listpack);
    if (!values.next(listpack) || !listpack.isNumber()) {
      throw malformed("the values of a hash lack the id of their template");
    }
    return listpack.number();
  }

  private void packedValues(List<byte[]> names, RdbKey key, RdbVisitor visitor) throws IOException {
    values.beginHash(key, names.size(), visitor);
    for (byte[] name : names) {
      if (!values.next(listpack)) {
        throw malformed("a hash has fewer values than its template has fields");
      }
      visitor.field(field(name), values.take(listpack.bytes()), RdbKey.NO_EXPIRY);
    }
    if (values.next(listpack)) {
      throw malformed("a hash has more values than its template has fields");
    }
    values.endTracked(visitor);
  }

  private void plainValues(List<byte[]> names, RdbKey key, RdbVisitor visitor) throws IOException {
    values.beginHash(key, names.size(), visitor);
    for (byte[] name : names) {
      visitor.field(field(name), values.readFieldValue(), RdbKey.NO_EXPIRY);
    }
    values.endTracked(visitor);
  }

  /** A copy, because the visitor owns what it gets. */
  private byte[] field(byte[] name) throws RdbException {
    return values.unique(name.clone(), "field", input.offset());
  }

  private RdbException malformed(String reason) {
    return input.fault(RdbFault.MALFORMED, input.offset(), reason);
  }
}
