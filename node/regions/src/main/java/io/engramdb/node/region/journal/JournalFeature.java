package io.engramdb.node.region.journal;

import io.engramdb.node.command.KeyedState;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.feature.Feature;
import java.util.List;

/** Registers the journals' state wherever a log is replayed. */
public final class JournalFeature implements Feature {
  @Override
  public List<KeyedState> newKeyedStates(Keyspaces keyspaces) {
    return List.of(new JournalState(keyspaces));
  }
}
