package io.engramdb.node.rdb;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.engine.ReplicatedState;
import io.engramdb.node.engine.ReplicatedStates;
import io.engramdb.node.engine.UnknownStateException;
import io.engramdb.snapshot.rdb.RdbVisitor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The rows of replicated states on their way to or from an RDB file. Each row is an AUX field
 * {@code engram-state-NAME}, which other servers skip.
 */
@NullMarked
public final class SavedStates {
  private static final String PREFIX = "engram-state-";

  /** These states predate the prefix, and share theirs with the fields of the snapshot's head. */
  private static final Set<String> ORIGINAL = Set.of("script", "source", "slots", "user");

  private static final String ORIGINAL_PREFIX = "engram-";

  private final Map<String, List<byte[]>> rowsByState = new LinkedHashMap<>();
  private final Map<String, Consumer<byte[]>> receivers = new HashMap<>();

  /** Saves the selected states. The result does not follow their later changes. */
  public static SavedStates of(ReplicatedStates states, Predicate<ReplicatedState> selected) {
    SavedStates saved = new SavedStates();
    states.all().stream()
        .filter(selected)
        .forEach(state -> saved.rowsByState.put(state.name(), state.saveRows()));
    return saved;
  }

  public void writeTo(RdbVisitor to) throws IOException {
    for (Map.Entry<String, List<byte[]>> state : rowsByState.entrySet()) {
      write(state.getKey(), state.getValue(), to);
    }
  }

  public static void write(String state, List<byte[]> rows, RdbVisitor to) throws IOException {
    byte[] field = fieldOf(state);
    for (byte[] row : rows) {
      to.aux(field, row);
    }
  }

  /** The name of the AUX fields that hold a state's rows. */
  public static byte[] fieldOf(String state) {
    return ((ORIGINAL.contains(state) ? ORIGINAL_PREFIX : PREFIX) + state).getBytes(US_ASCII);
  }

  /** From now on, {@link #add} drops the rows of these states. */
  public void ignore(List<? extends ReplicatedState> states) {
    states.forEach(state -> divert(state, _ -> {}));
  }

  /** From now on, {@link #add} passes the rows of this state on, and does not collect them. */
  public void divert(ReplicatedState state, Consumer<byte[]> receiver) {
    receivers.put(state.name(), receiver);
  }

  /** Collects an AUX field of a file; returns false if it is no row of a state. */
  public boolean add(byte[] field, byte[] row) {
    String text = new String(field, US_ASCII);
    String prefix = text.startsWith(PREFIX) ? PREFIX : ORIGINAL_PREFIX;
    if (!text.startsWith(prefix)) {
      return false;
    }
    String name = text.substring(prefix.length());
    if (prefix.equals(ORIGINAL_PREFIX) && !ORIGINAL.contains(name)) {
      return false;
    }
    Consumer<byte[]> receiver = receivers.get(name);
    if (receiver != null) {
      receiver.accept(row);
    } else {
      addRow(name, row);
    }
    return true;
  }

  public void addRow(String state, byte[] row) {
    rowsByState.computeIfAbsent(state, _ -> new ArrayList<>()).add(row);
  }

  /** Moves the collected rows of one state into it. */
  public void moveInto(ReplicatedState state) {
    state.loadRows(Objects.requireNonNullElseGet(rowsByState.remove(state.name()), ArrayList::new));
  }

  /**
   * Moves all collected rows into their states, or none if a state is unknown. Diverted states stay
   * as they are.
   */
  public void moveInto(ReplicatedStates states) throws UnknownStateException {
    for (String name : rowsByState.keySet()) {
      require(states, name);
    }
    states.all().stream()
        .filter(state -> !receivers.containsKey(state.name()))
        .forEach(this::moveInto);
  }

  /** Drops the rows that a restore does not bring back, and merges the others. */
  public void retainRestorable(ReplicatedStates states) throws IOException {
    for (Map.Entry<String, List<byte[]>> saved : rowsByState.entrySet()) {
      ReplicatedState state = require(states, saved.getKey());
      saved.setValue(
          new ArrayList<>(
              state.survivesRestore() ? state.restorable(saved.getValue()) : List.of()));
    }
  }

  private static ReplicatedState require(ReplicatedStates states, String name)
      throws UnknownStateException {
    ReplicatedState state = states.find(name);
    if (state == null) {
      throw new UnknownStateException("the state '" + name + "'");
    }
    return state;
  }
}
