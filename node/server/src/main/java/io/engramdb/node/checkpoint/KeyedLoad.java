package io.engramdb.node.checkpoint;

import io.engramdb.node.command.KeyedState;
import io.engramdb.node.rdb.SavedStates;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Passes a snapshot's rows to the {@link KeyedState}s while it is read. */
@NullMarked
final class KeyedLoad {
  private final List<KeyedState.Loader> loaders = new ArrayList<>();

  /** Waits for the snapshot's checksum, which tells whether the file is damaged. */
  private @Nullable RuntimeException failure;

  KeyedLoad(List<KeyedState> states, SavedStates rows) {
    for (KeyedState state : states) {
      KeyedState.Loader loader = state.beginLoad();
      loaders.add(loader);
      rows.divert(state, row -> add(loader, row));
    }
  }

  private void add(KeyedState.Loader loader, byte[] row) {
    try {
      if (failure == null) {
        loader.add(row);
      }
    } catch (RuntimeException e) {
      failure = e;
    }
  }

  /** Call it once the file has proved intact. */
  void finish() {
    if (failure != null) {
      throw failure;
    }
    loaders.forEach(KeyedState.Loader::finish);
  }
}
