package io.engramdb.node.rdb;

import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVisitor;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** The image of a long string. Until it is written, commands copy the chunks that they change. */
@NullMarked
record StringImage(RdbKey key, ChunkedBytes.Pin pin) implements KeyImage {
  @Override
  public void say(RdbVisitor to) throws IOException {
    try (pin) {
      ValueToRdb.sayChunks(key, pin.bytes(), to);
    }
  }

  @Override
  public void discard() {
    pin.close();
  }
}
