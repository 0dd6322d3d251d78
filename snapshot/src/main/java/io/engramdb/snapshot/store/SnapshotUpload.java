package io.engramdb.snapshot.store;

import io.engramdb.snapshot.objects.IncrementalSync;
import io.engramdb.snapshot.objects.sealed.FileCipher;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.objects.sealed.SealKey;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** A snapshot's file while it is written, under a name that means nothing. One thread. */
public final class SnapshotUpload {

  private final Path file;
  private final FileChannel channel;
  private final IncrementalSync disk;
  private final CRC32C sum = new CRC32C();
  private final @Nullable SealKey key;
  private final OutputStream out;
  private long sizeBytes;

  SnapshotUpload(Path file, @Nullable SealKey key) throws IOException {
    this.file = file;
    this.key = key;
    channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    disk = new IncrementalSync(channel);
    out = FileCipher.encryptInto(disk, key);
  }

  /** Adds bytes at the end. */
  public void write(byte[] bytes, int length) throws IOException {
    out.write(bytes, 0, length);
    sum.update(bytes, 0, length);
    sizeBytes += length;
  }

  /** The file is complete: it is on disk when this returns. */
  public void complete() throws IOException {
    out.close();
    disk.sync();
    channel.close();
  }

  /** Returns the file for reading, unlinked and not forced: it lasts until the channel closes. */
  public FileChannel detach() throws IOException {
    try {
      out.close();
      return FileChannel.open(file, StandardOpenOption.READ);
    } finally {
      abort();
    }
  }

  /** As {@link #detach}, but reads the plaintext if the file is encrypted. */
  public SeekableByteChannel detachDecrypted() throws IOException {
    try {
      out.close();
      return FileCipher.open(file, key == null ? KeyRing.EMPTY : KeyRing.of(key));
    } finally {
      abort();
    }
  }

  public long sizeBytes() {
    return sizeBytes;
  }

  /** CRC-32C of everything written. */
  public int crc32c() {
    return (int) sum.getValue();
  }

  Path file() {
    return file;
  }

  /** Gives the file up; idempotent, and without effect once it is published. */
  public void abort() {
    try {
      channel.close();
      Files.deleteIfExists(file);
    } catch (IOException leftBehind) {
      // The next start removes what has no name.
    }
  }
}
