package io.engramdb.node.engine;

import io.engramdb.node.base.SlotSet;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The slots of a cluster that this shard has, and those that are changing hands: replicated with
 * the data, but part of no database. Belongs to {@link Keyspaces}. Shard thread only.
 *
 * <p>While slots move they are <em>arriving</em> in one shard and, from a moment on that its log
 * decides, <em>leaving</em> in the other one; in between nobody has them.
 */
public final class ShardSlots implements ReplicatedState {

  /** The command whose effect says what slots there are. */
  public static final byte[] COMMAND = "CLUSTER".getBytes(StandardCharsets.US_ASCII);

  /** What stands for no slots, or no shard. */
  private static final String NOTHING = "-";

  private static final int WORDS = 8;

  /** Stands where a shard has taken what arrived, and the other one has not confirmed it yet. */
  private static final String TAKEN = "taken";

  /**
   * Slots that change hands.
   *
   * @param shard id of the other shard
   * @param id of this very move, unlike any other one: what is said late of an earlier one means
   *     nothing
   */
  public record Move(SlotSet slots, String shard, String id) {}

  private @Nullable SlotSet owned;
  private @Nullable Move leaving;
  private @Nullable Move arriving;
  private boolean taken;
  private long version;
  private SlotSet released = SlotSet.NONE;

  /** Those that clients are served; null if the log has said nothing. */
  public @Nullable SlotSet owned() {
    return owned;
  }

  /** Given up for another shard, which has not taken them yet: their keys are kept. */
  public @Nullable Move leaving() {
    return leaving;
  }

  /** Their keys are being copied from another shard, and are nobody's business yet. */
  public @Nullable Move arriving() {
    return arriving;
  }

  /** What was arriving is owned now; the other shard has still to hear of it. */
  public boolean isTaken() {
    return taken;
  }

  /** Slots whose keys belong into this memory; all of them if the log has said nothing. */
  public SlotSet kept() {
    SlotSet kept = owned == null ? SlotSet.ALL : owned;
    kept = leaving == null ? kept : kept.plus(leaving.slots);
    return arriving == null ? kept : kept.plus(arriving.slots);
  }

  /** Slots whose keys clients can see; all of them if the log has no ownership yet. */
  public SlotSet visible() {
    return owned == null ? SlotSet.ALL : owned;
  }

  /** Returns the slots released since the last call, including those that have come back. */
  public SlotSet drainReleased() {
    SlotSet result = released;
    released = SlotSet.NONE;
    return result;
  }

  /** Is another one after each change. */
  public long version() {
    return version;
  }

  /** What {@link #load} takes; none if the log has said nothing. */
  public List<String> words() {
    return owned == null ? List.of() : words(owned, leaving, arriving, taken);
  }

  /** As {@link #words()}, for a state that is to come. */
  public static List<String> words(
      SlotSet owned, @Nullable Move leaving, @Nullable Move arriving, boolean taken) {
    List<String> words = new ArrayList<>(List.of(text(owned)));
    words.addAll(words(leaving));
    words.addAll(words(arriving));
    words.add(taken ? TAKEN : NOTHING);
    return words;
  }

  private static List<String> words(@Nullable Move move) {
    return move == null
        ? List.of(NOTHING, NOTHING, NOTHING)
        : List.of(text(move.slots), move.shard, move.id);
  }

  private static String text(SlotSet slots) {
    return slots.isEmpty() ? NOTHING : slots.toString().replace(' ', ',');
  }

  /** The words as the log has them behind {@link #COMMAND}: more than clients send. */
  public static byte[][] encoded(List<String> words) {
    byte[][] encoded = new byte[1 + words.size()][];
    encoded[0] = "SLOTS".getBytes(StandardCharsets.US_ASCII);
    for (int i = 0; i < words.size(); i++) {
      encoded[1 + i] = words.get(i).getBytes(StandardCharsets.US_ASCII);
    }
    return encoded;
  }

  /** Takes over what {@link #words} has given. */
  public void load(List<String> words) {
    boolean nothing = words.size() != WORDS;
    owned = nothing ? null : slots(words.getFirst());
    leaving = nothing ? null : move(words.subList(1, 4));
    arriving = nothing ? null : move(words.subList(4, 7));
    taken = !nothing && words.getLast().equals(TAKEN);
    if (leaving != null) {
      released = released.plus(leaving.slots);
    }
    version++;
  }

  @Override
  public String name() {
    return "slots";
  }

  @Override
  public List<byte[]> saveRows() {
    return owned == null
        ? List.of()
        : List.of(String.join(" ", words()).getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public void loadRows(List<byte[]> rows) {
    load(
        rows.isEmpty()
            ? List.of()
            : List.of(new String(rows.getLast(), StandardCharsets.US_ASCII).split(" ")));
  }

  /** The size is small and bounded. */
  @Override
  public long heapBytes() {
    return 0;
  }

  private static @Nullable Move move(List<String> words) {
    return words.get(1).equals(NOTHING)
        ? null
        : new Move(slots(words.getFirst()), words.get(1), words.get(2));
  }

  private static SlotSet slots(String text) {
    return text.equals(NOTHING) ? SlotSet.NONE : SlotSet.parse(text);
  }
}
