package io.engramdb.node.search.live;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.PinnedValue;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.json.JsonDocument;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.ContentNeeds;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A document as it was at one moment, taken on the shard thread for another one. A value on flash
 * is pinned instead of read, so the copy must be read or closed.
 */
final class DocumentCopy implements AutoCloseable {
  /** The objects around the name and the value of a field. */
  private static final int FIELD_BYTES = 48;

  private final ContentNeeds needs;
  private final long horizonMs;
  private @Nullable PinnedValue pin;
  private @Nullable Content content;
  private long sizeBytes;
  private boolean sharesValues;

  /**
   * Copies a hash or a JSON document.
   *
   * @param horizonMs fields that expire up to this time are left out
   */
  DocumentCopy(Entry entry, ContentNeeds needs, long horizonMs) {
    this.needs = needs;
    this.horizonMs = horizonMs;
    if (entry.isCold()) {
      pin = entry.pin();
      sizeBytes = pin.heapBytes();
    } else {
      copy(entry.peekValue());
    }
  }

  /** Includes what it shares with the keyspace, because a write may leave it to the copy. */
  long sizeBytes() {
    return sizeBytes;
  }

  /** Whether the arrays of the values that the hash has isolated are its own. */
  boolean sharesValues() {
    return sharesValues;
  }

  boolean isCold() {
    return pin != null;
  }

  /**
   * Returns the content, or null for a hash whose fields have all expired. Blocks if it is cold.
   *
   * @throws ColdReadException if the flash tier has failed
   */
  @Nullable Content read() {
    PinnedValue cold = pin;
    if (cold != null) {
      long accountedBytes = sizeBytes;
      try (cold) {
        copy(PinnedValue.read(List.of(cold)).getFirst());
      }
      pin = null;
      sizeBytes = accountedBytes;
    }
    return content;
  }

  private void copy(Value value) {
    if (value instanceof HashValue hash) {
      content = hash.isAllDue(horizonMs) ? null : copyFields(hash);
    } else {
      JsonDocument document = (JsonDocument) value;
      sizeBytes = document.sizeBytes();
      content =
          needs.extent() == ContentNeeds.Extent.NOTHING
              ? Content.Hash.EMPTY
              : new Content.Document(document.root());
    }
  }

  private Content copyFields(HashValue hash) {
    sharesValues = hash.shareValues();
    boolean all = needs.extent() == ContentNeeds.Extent.ALL;
    int capacity = all ? hash.fullSize() : needs.hashFields().size();
    Content.Hash fields = new Content.Hash(new ArrayList<>(capacity), new ArrayList<>(capacity));
    if (all) {
      hash.visitAll((name, value, expireAtMs) -> add(fields, keep(name), value, expireAtMs));
      return fields;
    }
    hash.showAll();
    boolean expiring = hash.nextExpiryMs() <= horizonMs;
    for (Bytes name : needs.hashFields()) {
      ByteRange range = ByteRange.of(name.array());
      ByteRange value = hash.get(range);
      if (value != null) {
        add(fields, name, value, expiring ? hash.expireAtMs(range) : HashValue.NO_EXPIRY);
      }
    }
    return fields;
  }

  private void add(Content.Hash fields, Bytes name, ByteRange value, long expireAtMs) {
    if (expireAtMs == HashValue.NO_EXPIRY || expireAtMs > horizonMs) {
      fields.names().add(name);
      fields.values().add(keep(value));
      sizeBytes += FIELD_BYTES + name.length() + value.length();
    }
  }

  private Bytes keep(ByteRange range) {
    boolean isShared = sharesValues && range.length() == range.array().length;
    return Bytes.wrap(isShared ? range.array() : range.copy());
  }

  @Override
  public void close() {
    if (pin != null) {
      pin.close();
    }
  }
}
