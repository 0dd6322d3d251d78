package io.engramdb.snapshot.objects.sealed;

import static io.engramdb.snapshot.objects.sealed.SealHeader.CHUNK_SIZE_BYTES;
import static io.engramdb.snapshot.objects.sealed.SealHeader.SEALED_CHUNK_SIZE_BYTES;

import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.StoreFault;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;
import java.security.GeneralSecurityException;

/** The plaintext of an encrypted file, read-only. One thread. */
final class DecryptingChannel implements SeekableByteChannel {
  private final SeekableByteChannel file;
  private final SealHeader header;
  private final String what;
  private final long sizeBytes;
  private final ByteBuffer encrypted = ByteBuffer.allocate(SEALED_CHUNK_SIZE_BYTES);
  private final byte[] plain = new byte[CHUNK_SIZE_BYTES];
  private long loadedChunk = -1;
  private int loadedBytes;
  private long position;

  DecryptingChannel(SeekableByteChannel file, SealHeader header, String what) throws IOException {
    this.file = file;
    this.header = header;
    this.what = what;
    // Only the last chunk is short, so decrypting it authenticates the size.
    long lastChunk = (file.size() - SealHeader.SIZE_BYTES) / SEALED_CHUNK_SIZE_BYTES;
    load(lastChunk);
    sizeBytes = lastChunk * CHUNK_SIZE_BYTES + loadedBytes;
  }

  private void load(long chunk) throws IOException {
    loadedChunk = -1;
    file.position(SealHeader.SIZE_BYTES + chunk * SEALED_CHUNK_SIZE_BYTES);
    encrypted.clear();
    for (int read = 0; read >= 0 && encrypted.hasRemaining(); ) {
      read = file.read(encrypted);
    }
    if (encrypted.position() < SealHeader.TAG_SIZE_BYTES) {
      throw new StoreException(StoreFault.DAMAGED, what + " is cut off in chunk " + chunk);
    }
    try {
      loadedBytes = header.process(false, chunk, encrypted.array(), encrypted.position(), plain);
    } catch (GeneralSecurityException e) {
      throw new StoreException(
          StoreFault.DAMAGED, what + " is damaged or was changed, in chunk " + chunk, e);
    }
    loadedChunk = chunk;
  }

  @Override
  public int read(ByteBuffer to) throws IOException {
    if (position >= sizeBytes) {
      return -1;
    }
    if (position / CHUNK_SIZE_BYTES != loadedChunk) {
      load(position / CHUNK_SIZE_BYTES);
    }
    int from = (int) (position % CHUNK_SIZE_BYTES);
    int some = Math.min(to.remaining(), loadedBytes - from);
    to.put(plain, from, some);
    position += some;
    return some;
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public SeekableByteChannel position(long newPosition) {
    position = newPosition;
    return this;
  }

  @Override
  public long size() {
    return sizeBytes;
  }

  @Override
  public int write(ByteBuffer from) {
    throw new NonWritableChannelException();
  }

  @Override
  public SeekableByteChannel truncate(long size) {
    throw new NonWritableChannelException();
  }

  @Override
  public boolean isOpen() {
    return file.isOpen();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
