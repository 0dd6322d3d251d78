package io.engramdb.node.changes;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.engramdb.node.command.ReplyWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Passes chunks of events to a reply. One that is a whole array is not copied. */
final class ChunkWriter extends ByteOutput {
  private final ReplyWriter reply;

  ChunkWriter(ReplyWriter reply) {
    this.reply = reply;
  }

  void add(ByteString chunk) {
    try {
      UnsafeByteOperations.unsafeWriteTo(chunk, this);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void writeLazy(byte[] bytes, int offset, int length) {
    if (length == bytes.length) {
      reply.encoded(bytes);
    } else {
      write(bytes, offset, length);
    }
  }

  @Override
  public void writeLazy(ByteBuffer bytes) {
    write(bytes);
  }

  @Override
  public void write(byte value) {
    reply.encoded(new byte[] {value});
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    reply.encoded(Arrays.copyOfRange(bytes, offset, offset + length));
  }

  @Override
  public void write(ByteBuffer bytes) {
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    reply.encoded(copy);
  }
}
