package io.engramdb.node.region.operations;

import io.engramdb.node.region.Stamp;
import java.util.List;

/** Which operations of other regions a primary has. */
public interface ReceivedWrites {

  /** No operation up to this stamp can arrive any more. */
  Stamp stableTime();

  /** Whether the key's value may still lack operations that have arrived. */
  boolean isStale(int database, byte[] key);

  /** The mark of each other region in the key's slot. */
  List<Stamp> marks(byte[] key);
}
