package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Xxh3;
import io.engramdb.node.search.model.Field;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * The saved graphs of an index: their count, then for each a fingerprint of its field and its bytes
 * in chunks. A reader skips the graphs of fields that it does not have.
 */
final class SavedGraphs {
  private static final int CHUNK_BYTES = 64 << 10;

  private SavedGraphs() {}

  static void save(List<VectorField> fields, DataOutput out, Runnable pause) throws IOException {
    out.writeInt(fields.size());
    for (VectorField field : fields) {
      out.writeLong(fingerprint(field.field()));
      OutputStream chunks = new BufferedOutputStream(new ChunkWriter(out), CHUNK_BYTES);
      field.vectors().save(chunks, pause);
      chunks.flush();
      out.writeInt(0);
    }
  }

  static void load(List<VectorField> fields, DataInput in) throws IOException {
    List<VectorField> waiting = new ArrayList<>(fields);
    for (int left = in.readInt(); left > 0; left--) {
      long fingerprint = in.readLong();
      InputStream chunks = new BufferedInputStream(new ChunkReader(in), CHUNK_BYTES);
      for (int i = 0; i < waiting.size(); i++) {
        if (fingerprint(waiting.get(i).field()) == fingerprint) {
          // A graph that does not load stays empty, and its vectors are linked again.
          waiting.remove(i).vectors().load(chunks);
          break;
        }
      }
      chunks.transferTo(OutputStream.nullOutputStream());
    }
  }

  /** The graph itself records the field's options. */
  private static long fingerprint(Field field) {
    byte[] names = Bytes.utf8(field.identifier() + '\0' + field.name()).array();
    return Xxh3.hash64(names, names.length);
  }

  private static final class ChunkWriter extends OutputStream {
    private final DataOutput out;

    ChunkWriter(DataOutput out) {
      this.out = out;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (length > 0) {
        out.writeInt(length);
        out.write(bytes, offset, length);
      }
    }
  }

  private static final class ChunkReader extends InputStream {
    private final DataInput in;
    private int leftInChunk;
    private boolean ended;

    ChunkReader(DataInput in) {
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      if (leftInChunk == 0 && !ended) {
        leftInChunk = in.readInt();
        ended = leftInChunk <= 0;
      }
      if (ended) {
        return -1;
      }
      int count = Math.min(length, leftInChunk);
      in.readFully(bytes, offset, count);
      leftInChunk -= count;
      return count;
    }
  }
}
