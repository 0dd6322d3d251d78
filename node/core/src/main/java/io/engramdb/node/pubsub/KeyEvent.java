package io.engramdb.node.pubsub;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.shard.KeyChangeListener;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** A keyspace event of a transaction across shards, which is published after its decision. */
@NullMarked
public record KeyEvent(DatabaseKey key, Bytes channel, Bytes payload) {
  static KeyChangeListener collector(Keyspaces scratch, String letters, Consumer<KeyEvent> sink) {
    KeyspaceEvents.Publisher publisher =
        new KeyspaceEvents.Publisher() {
          private DatabaseKey current = new DatabaseKey(0, Bytes.EMPTY);

          @Override
          public void concerns(int database, byte[] key) {
            current = new DatabaseKey(database, Bytes.wrap(key));
          }

          @Override
          public void publish(Bytes channel, byte[] payload) {
            sink.accept(new KeyEvent(current, channel, Bytes.wrap(payload)));
          }
        };
    KeyspaceEvents events = new KeyspaceEvents(publisher, scratch, () -> false);
    events.configure(letters);
    return events;
  }
}
