package io.engramdb.snapshot.objects.sealed;

import java.io.IOException;
import java.io.OutputStream;
import java.security.GeneralSecurityException;

/** Writes an encrypted file chunk by chunk. One thread. */
final class EncryptingStream extends OutputStream {
  private final OutputStream out;
  private final SealHeader header;
  private final byte[] plain = new byte[SealHeader.CHUNK_SIZE_BYTES];
  private final byte[] encrypted = new byte[SealHeader.SEALED_CHUNK_SIZE_BYTES];
  private long chunk;
  private int used;
  private boolean closed;

  EncryptingStream(OutputStream out, SealKey key) {
    this.out = out;
    header = SealHeader.ofFile(key);
  }

  @Override
  public void write(int oneByte) throws IOException {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (closed) {
      throw new IOException("the encrypted file is closed");
    }
    for (int done = 0; done < length; ) {
      int some = Math.min(length - done, plain.length - used);
      System.arraycopy(bytes, offset + done, plain, used, some);
      used += some;
      done += some;
      if (used == plain.length) {
        writeChunk();
      }
    }
  }

  private void writeChunk() throws IOException {
    int length = used;
    used = 0;
    // Counted before the write, so that no nonce is used again after a failure.
    long number = chunk++;
    if (number == 0) {
      out.write(header.bytes());
    }
    try {
      out.write(encrypted, 0, header.process(true, number, plain, length, encrypted));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void flush() throws IOException {
    out.flush();
  }

  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      try (out) {
        writeChunk();
      }
    }
  }
}
