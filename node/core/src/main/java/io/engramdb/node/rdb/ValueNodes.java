package io.engramdb.node.rdb;

import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.PackedNodes;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.snapshot.rdb.NodeWriter;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.StreamId;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * Begins a list or stream and writes its listpacks without decoding their elements. Each method
 * returns false, and writes nothing, if the value is {@link PackedNodes#UNSUITABLE}.
 */
@NullMarked
final class ValueNodes {
  private ValueNodes() {}

  static boolean write(RdbKey key, ListValue list, NodeWriter to) throws IOException {
    int largestBytes = PackedNodes.largestBytes(list);
    if (largestBytes == PackedNodes.UNSUITABLE) {
      return false;
    }
    to.beginListNodes(key, list.size(), list.chunkCount());
    new PackedNodes(largestBytes)
        .forEach(list, (_, node, size, elements) -> to.listNode(node, size, elements));
    return true;
  }

  static boolean write(RdbKey key, StreamValue stream, NodeWriter to) throws IOException {
    int largestBytes = PackedNodes.largestBytes(stream);
    if (largestBytes == PackedNodes.UNSUITABLE) {
      return false;
    }
    to.beginStreamNodes(key, stream.length(), stream.blockCount());
    new PackedNodes(largestBytes)
        .forEach(
            stream,
            (id, node, size, entries) ->
                to.streamNode(new StreamId(id.ms(), id.seq()), node, size, entries));
    return true;
  }
}
