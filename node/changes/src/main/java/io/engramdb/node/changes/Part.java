package io.engramdb.node.changes;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.v1.ExportData;
import io.engramdb.node.changes.v1.PartData;
import io.engramdb.node.engine.ShardSlots.Move;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The share of a cursor that one shard serves.
 *
 * @param incarnation null until the shard has first answered
 * @param slots those that the shard owns at the position, or has released without an outcome
 * @param leaving the released ones among them
 * @param arriving moves that have ended on their source, and whose take lies after the position
 * @param export the snapshot to read before the log, if any
 */
record Part(
    String shard,
    @Nullable UUID incarnation,
    Position position,
    SlotSet slots,
    @Nullable Move leaving,
    List<Move> arriving,
    @Nullable Export export) {
  private static final int SHARD_ID_BYTES = 20;
  private static final int UUID_BYTES = 16;

  /**
   * A place in a snapshot.
   *
   * @param offset the next event; 0 is the reset, and the commands follow
   * @param reset whether the reader may have older data of the slots
   */
  record Export(long id, long offset, boolean reset) {}

  /** A part that the shard has yet to give a position. */
  static Part unplaced(String shard, SlotSet slots, @Nullable Export export) {
    return new Part(shard, null, Position.before(0), slots, null, List.of(), export);
  }

  /** A part that waits for slots, which the shard takes at or after an index. */
  static Part awaiting(String shard, long index, Move move) {
    return new Part(shard, null, Position.before(index), SlotSet.NONE, null, List.of(move), null);
  }

  Part placed(UUID history, Position at, SlotSet owned) {
    return new Part(shard, history, at, owned, leaving, arriving, export);
  }

  Part withExport(@Nullable Export next) {
    return new Part(shard, incarnation, position, slots, leaving, arriving, next);
  }

  /** Adds the slots of a part that has the same position, or only waits at a later one. */
  Part plus(Part other) {
    Move released = leaving == null ? other.leaving : leaving;
    if (leaving != null && other.leaving != null) {
      released =
          new Move(leaving.slots().plus(other.leaving.slots()), leaving.shard(), leaving.id());
    }
    return new Part(
        shard,
        incarnation == null ? other.incarnation : incarnation,
        position,
        slots.plus(other.slots),
        released,
        Stream.concat(arriving.stream(), other.arriving.stream()).toList(),
        null);
  }

  /** Including those that arrive. */
  SlotSet allSlots() {
    return arriving.stream().map(Move::slots).reduce(slots, SlotSet::plus);
  }

  /** Equal for the parts that are read one after the other. */
  String lane() {
    return export == null ? shard : shard + "/" + export.id();
  }

  /**
   * Converts the stored form.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static Part of(PartData data) {
    ByteBuffer history = data.getIncarnation().asReadOnlyByteBuffer();
    Position position = Position.of(data.getPosition());
    ExportData export = data.getExport();
    if (data.getShard().size() != SHARD_ID_BYTES
        || (history.hasRemaining() && history.remaining() != UUID_BYTES)
        || position.index() < 0
        || position.skip() < 0
        || export.getOffset() < 0) {
      throw new IllegalArgumentException("a malformed part");
    }
    return new Part(
        HexFormat.of().formatHex(data.getShard().toByteArray()),
        history.hasRemaining() ? new UUID(history.getLong(), history.getLong()) : null,
        position,
        SlotCodec.slots(data.getSlotsList()),
        data.hasLeaving() ? SlotCodec.move(data.getLeaving()) : null,
        data.getArrivingList().stream().map(SlotCodec::move).toList(),
        data.hasExport()
            ? new Export(export.getId(), export.getOffset(), export.getReset())
            : null);
  }

  PartData toData() {
    PartData.Builder data =
        PartData.newBuilder()
            .setShard(ByteString.copyFrom(HexFormat.of().parseHex(shard)))
            .setPosition(position.toData())
            .addAllSlots(SlotCodec.bounds(slots));
    if (incarnation != null) {
      ByteBuffer history = ByteBuffer.allocate(UUID_BYTES);
      history.putLong(incarnation.getMostSignificantBits());
      history.putLong(incarnation.getLeastSignificantBits());
      data.setIncarnation(ByteString.copyFrom(history.array()));
    }
    if (leaving != null) {
      data.setLeaving(SlotCodec.toData(leaving));
    }
    arriving.forEach(move -> data.addArriving(SlotCodec.toData(move)));
    if (export != null) {
      data.setExport(
          ExportData.newBuilder()
              .setId(export.id())
              .setOffset(export.offset())
              .setReset(export.reset()));
    }
    return data.build();
  }
}
