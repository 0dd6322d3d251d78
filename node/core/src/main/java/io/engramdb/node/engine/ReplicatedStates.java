package io.engramdb.node.engine;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The registry of the {@link ReplicatedState}s of one {@link Keyspaces}. */
@NullMarked
public final class ReplicatedStates {
  static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]*");

  private final Keyspaces owner;
  private final List<ReplicatedState> states;

  ReplicatedStates(Keyspaces owner, ReplicatedState... builtIn) {
    this.owner = owner;
    states = new ArrayList<>(List.of(builtIn));
  }

  /** Adds a state. All keyspaces that replay a shard's log need an instance before they load. */
  public void register(ReplicatedState state) {
    String name = state.name();
    if (!NAME.matcher(name).matches() || find(name) != null) {
      throw new IllegalArgumentException("the state name '" + name + "' is invalid or taken");
    }
    if (!state.saveRows().isEmpty()) {
      throw new IllegalArgumentException("the state '" + name + "' has rows before any change");
    }
    states.add(state);
  }

  /** Returns the states in the order of their registration. */
  public List<ReplicatedState> all() {
    return Collections.unmodifiableList(states);
  }

  public @Nullable ReplicatedState find(String name) {
    return states.stream().filter(state -> state.name().equals(name)).findAny().orElse(null);
  }

  /**
   * Returns a state for the running command. As after reading a key, its reply needs the lease and
   * waits until the state's changes have committed.
   */
  public <T extends ReplicatedState> T get(Class<T> type) {
    for (ReplicatedState state : states) {
      if (type.isInstance(state)) {
        touched(state);
        return type.cast(state);
      }
    }
    throw new IllegalArgumentException(type.getName() + " is not registered");
  }

  void touched(ReplicatedState state) {
    owner.observer().touched(0, state.name().hashCode());
  }

  /** Marks a state as changed by the open record. Call it before the change. */
  public void changing(ReplicatedState state) {
    owner.observer().stateChanging(state.name().hashCode());
    owner.changeCount++;
  }

  /** Applies the arguments of a committed {@link StateChange#EFFECT}. */
  public void replay(String name, byte[] change) {
    if (!(find(name) instanceof LoggedState state)) {
      throw new IllegalStateException(
          "the log changes " + UnknownStateException.describe("the state '" + name + "'"));
    }
    state.apply(change);
  }

  long heapBytes() {
    long bytes = 0;
    for (int i = 0; i < states.size(); i++) {
      bytes += states.get(i).heapBytes();
    }
    return bytes;
  }

  /** Resets the states that may hold uncommitted changes. */
  void resetUncommitted() {
    states.stream().filter(state -> !state.changesAtCommit()).forEach(ReplicatedState::reset);
  }

  void takeOver(ReplicatedStates other) {
    if (!names().equals(other.names())) {
      throw new IllegalStateException("states " + other.names() + ", expected " + names());
    }
    for (int i = 0; i < states.size(); i++) {
      states.get(i).takeOver(other.states.get(i));
    }
  }

  private List<String> names() {
    return states.stream().map(ReplicatedState::name).toList();
  }
}
