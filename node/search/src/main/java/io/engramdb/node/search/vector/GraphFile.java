package io.engramdb.node.search.vector;

import io.engramdb.node.search.model.FieldType;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The stored form of a graph: its links and the hashes of its vectors, but no vectors or keys.
 *
 * <p>It is a series of blocks, each with its length before it and its CRC-32C after it. The first
 * block names the format and the field's options, and the last one is empty. The others hold nodes
 * by ascending id: the id, whether it is dead, the hash, the top level, and for each level a count
 * and the neighbours. Numbers are big-endian.
 */
final class GraphFile {
  private static final int VERSION = 1;
  private static final int BLOCK_BYTES = 64 << 10;
  private static final int NODE_HEADER_BYTES = 14;
  private static final int NODES_PER_PAUSE = 1024;

  private GraphFile() {}

  /** Nodes may be added and removed during a pause, which leaves only some obsolete links. */
  static void write(FieldGraph graph, OutputStream stream, Runnable pause) throws IOException {
    var out = new DataOutputStream(stream);
    writeBlock(out, header(graph.type));
    ByteBuffer block = ByteBuffer.allocate(maxBlockBytes(graph.layout));
    for (int node = 0; node < graph.nodes.end(); node++) {
      writeNode(graph, node, block);
      if (block.position() >= BLOCK_BYTES) {
        writeBlock(out, drain(block));
      }
      if ((node + 1) % NODES_PER_PAUSE == 0) {
        pause.run();
      }
    }
    if (block.position() > 0) {
      writeBlock(out, drain(block));
    }
    writeBlock(out, new byte[0]);
  }

  /** Adds the file's nodes to an empty graph, which must be discarded after a failure. */
  static void read(FieldGraph graph, InputStream stream) throws IOException {
    var in = new DataInputStream(stream);
    int maxBytes = maxBlockBytes(graph.layout);
    check(Arrays.equals(readBlock(in, maxBytes), header(graph.type)), "another format or field");
    for (byte[] bytes = readBlock(in, maxBytes);
        bytes.length > 0;
        bytes = readBlock(in, maxBytes)) {
      try {
        for (ByteBuffer block = ByteBuffer.wrap(bytes); block.hasRemaining(); ) {
          readNode(graph, block);
        }
      } catch (BufferUnderflowException e) {
        throw new IOException("the file has an incomplete node", e);
      }
    }
  }

  private static byte[] header(FieldType.Vector type) {
    return String.join(
            " ",
            "engram-hnsw",
            Integer.toString(VERSION),
            type.elementType().name(),
            Integer.toString(type.dimensions()),
            type.metric().name(),
            Integer.toString(type.m()))
        .getBytes(StandardCharsets.US_ASCII);
  }

  private static int maxBlockBytes(LinkLayout layout) {
    return BLOCK_BYTES + NODE_HEADER_BYTES + 4 * layout.offset(LinkLayout.MAX_LEVEL + 1);
  }

  private static void writeNode(FieldGraph graph, int node, ByteBuffer block) {
    int[] links = graph.nodes.links(node);
    int state = graph.nodes.state(node);
    if (links == null || state == Nodes.UNLINKED) {
      return;
    }
    int top = graph.layout.topLevel(links);
    block.putInt(node).put((byte) (state == Nodes.DEAD ? 1 : 0));
    block.putLong(graph.nodes.hash(node)).put((byte) top);
    for (int level = 0; level <= top; level++) {
      int offset = graph.layout.offset(level);
      for (int i = 0; i <= links[offset]; i++) {
        block.putInt(links[offset + i]);
      }
    }
  }

  private static void readNode(FieldGraph graph, ByteBuffer block) throws IOException {
    int node = block.getInt();
    byte state = block.get() == 0 ? Nodes.SAVED : Nodes.DEAD;
    long hash = block.getLong();
    int top = block.get();
    check(node >= graph.nodes.end() && node < Integer.MAX_VALUE, "a wrong id");
    check(top >= 0 && top <= LinkLayout.MAX_LEVEL, "a wrong level");
    int[] links = graph.layout.allocate(top);
    for (int level = 0; level <= top; level++) {
      int offset = graph.layout.offset(level);
      int count = block.getInt();
      check(count >= 0 && count <= graph.layout.capacity(level), "a wrong number of links");
      links[offset] = count;
      for (int i = 1; i <= count; i++) {
        links[offset + i] = block.getInt();
        check(links[offset + i] >= 0, "a wrong link");
      }
    }
    graph.nodes.addAt(node, state, hash, links);
  }

  private static byte[] drain(ByteBuffer block) {
    byte[] bytes = new byte[block.position()];
    block.get(0, bytes).clear();
    return bytes;
  }

  private static void writeBlock(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
    out.writeInt(checksum(bytes));
  }

  private static byte[] readBlock(DataInputStream in, int maxBytes) throws IOException {
    int length = in.readInt();
    check(length >= 0 && length <= maxBytes, "a wrong block length");
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    check(in.readInt() == checksum(bytes), "a wrong checksum");
    return bytes;
  }

  /** Complemented, so that a run of zeros is no valid block. */
  private static int checksum(byte[] bytes) {
    var crc = new CRC32C();
    crc.update(bytes);
    return ~(int) crc.getValue();
  }

  private static void check(boolean condition, String fault) throws IOException {
    if (!condition) {
      throw new IOException("the file has " + fault);
    }
  }
}
