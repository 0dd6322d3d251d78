package io.engramdb.node.search.model;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the shard thread has copied of a document. It never changes, so any thread may read it. */
public sealed interface Content {

  /** Some or all fields of a hash, in the hash's order if they are all. */
  record Hash(List<Bytes> names, List<Bytes> values) implements Content {
    public static final Hash EMPTY = new Hash(List.of(), List.of());

    public @Nullable Bytes get(Bytes name) {
      int position = names.indexOf(name);
      return position < 0 ? null : values.get(position);
    }
  }

  record Document(Json root) implements Content {}
}
