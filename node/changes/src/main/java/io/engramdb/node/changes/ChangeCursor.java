package io.engramdb.node.changes;

import com.google.protobuf.InvalidProtocolBufferException;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.v1.CursorData;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A reader's position in the whole cluster. Its text is URL-safe Base64 of a format byte, a {@link
 * CursorData} and their CRC-32C. It is no secret and grants nothing: every read checks the rights
 * of its own client.
 */
public final class ChangeCursor {
  private static final byte FORMAT = 1;

  /** Release 0.3 refuses this format. It would ignore a new field. */
  private static final byte COPY_FORMAT = 2;

  private static final int CRC_BYTES = Integer.BYTES;

  /** Four times the size with every slot in a range of its own, on a thousand shards. */
  private static final int MAX_CHARS = 1 << 20;

  private final CursorData data;
  private final List<Part> parts;
  private final SlotSet unexported;

  /** Throws {@link IllegalArgumentException} unless every slot has at most one place. */
  ChangeCursor(CursorData data) {
    this.data = data;
    parts = data.getPartsList().stream().map(Part::of).toList();
    unexported = SlotCodec.slots(data.getUnexportedSlotsList());
    SlotSet all = unexported;
    for (Part part : parts) {
      SlotSet slots = part.allSlots();
      if (slots.isEmpty() || !all.common(slots).isEmpty()) {
        throw new IllegalArgumentException("the parts do not divide the slots");
      }
      all = all.plus(slots);
    }
    if (all.isEmpty()) {
      throw new IllegalArgumentException("no slots");
    }
  }

  /**
   * Parses a cursor's text.
   *
   * @throws CommandError CURSORINVALID
   */
  public static ChangeCursor parse(String text) {
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(text.length() > MAX_CHARS ? "" : text);
      int end = bytes.length - CRC_BYTES;
      // The decoder ignores the spare bits of the last character.
      if (end < 1
          || ByteBuffer.wrap(bytes).getInt(end) != crc(bytes, end)
          || !encode(bytes).equals(text)) {
        throw ChangeErrors.DAMAGED;
      }
      if (bytes[0] != FORMAT && bytes[0] != COPY_FORMAT) {
        throw ChangeErrors.NEWER_FORMAT;
      }
      return new ChangeCursor(CursorData.parser().parseFrom(bytes, 1, end - 1));
    } catch (IllegalArgumentException | InvalidProtocolBufferException malformed) {
      throw ChangeErrors.DAMAGED;
    }
  }

  /** The pattern of MATCH, or null. */
  public byte @Nullable [] pattern() {
    return data.hasPattern() ? data.getPattern().toByteArray() : null;
  }

  /** Whether it was started with COPY. */
  public boolean isForCopy() {
    return data.getCopy();
  }

  /** Whether the reply with this cursor may have left changes that were already acknowledged. */
  public boolean isBehind() {
    return data.getBehind();
  }

  CursorData data() {
    return data;
  }

  List<Part> parts() {
    return parts;
  }

  /** Slots that need a snapshot, and whose shard was not known. */
  SlotSet unexported() {
    return unexported;
  }

  static String text(CursorData data) {
    ByteBuffer bytes = ByteBuffer.allocate(1 + data.getSerializedSize() + CRC_BYTES);
    bytes.put(data.getCopy() ? COPY_FORMAT : FORMAT).put(data.toByteArray());
    return encode(bytes.putInt(crc(bytes.array(), bytes.position())).array());
  }

  private static String encode(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static int crc(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
