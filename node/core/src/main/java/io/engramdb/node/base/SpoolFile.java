package io.engramdb.node.base;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;

/**
 * A temporary file that is unlinked when it is opened, and always encrypted with a random key. It
 * is written, read and cleared, any number of times. One thread.
 */
@NullMarked
public final class SpoolFile implements Closeable {
  private static final int BLOCK_BYTES = 64 << 10;

  private final EphemeralCipher cipher = new EphemeralCipher();
  private final FileChannel file;
  private final OutputStream output;

  public SpoolFile(Path directory) throws IOException {
    file =
        FileChannel.open(
            Files.createTempFile(directory, "slot-import", ".tmp"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    output = new BufferedOutputStream(new BlockWriter(), BLOCK_BYTES);
  }

  public OutputStream output() {
    return output;
  }

  /** Returns what was written. Reading beyond it fails. */
  public InputStream input() throws IOException {
    output.flush();
    file.position(0);
    return new BlockReader();
  }

  public void clear() throws IOException {
    file.truncate(0);
  }

  private byte[] place() throws IOException {
    return ByteBuffer.allocate(Long.BYTES).putLong(file.position()).array();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /** Writes each block after its length. */
  private final class BlockWriter extends OutputStream {
    private final DataOutputStream out = new DataOutputStream(Channels.newOutputStream(file));

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length; done += BLOCK_BYTES) {
        byte[] block =
            cipher.encrypt(place(), bytes, offset + done, Math.min(BLOCK_BYTES, length - done));
        out.writeInt(block.length);
        out.write(block);
      }
    }
  }

  private final class BlockReader extends InputStream {
    private final DataInputStream in = new DataInputStream(Channels.newInputStream(file));
    private ByteBuffer plain = ByteBuffer.allocate(0);

    @Override
    public int read() throws IOException {
      return current().get() & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int count = length == 0 ? 0 : Math.min(length, current().remaining());
      plain.get(bytes, offset, count);
      return count;
    }

    private ByteBuffer current() throws IOException {
      if (!plain.hasRemaining()) {
        byte[] place = place();
        int length = Math.clamp(in.readInt(), 0, BLOCK_BYTES + EphemeralCipher.OVERHEAD_BYTES);
        plain = ByteBuffer.wrap(cipher.decrypt(place, in.readNBytes(length)));
      }
      return plain;
    }
  }
}
