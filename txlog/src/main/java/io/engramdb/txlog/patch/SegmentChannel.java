package io.engramdb.txlog.patch;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;

/**
 * The open segment as Ratis 3.3.1 writes it: it appends entries, and preallocates by writing zeros
 * at the end. It uses no other operation. One thread at a time.
 *
 * <p>Size and position are kept here. Ratis asks for both before each entry. That costs two system
 * calls, and more: since Linux 6.13 a write after somebody has asked for a file's state gets a time
 * of its own, and on an ext4 without journal the flush after it then writes the file's inode too.
 *
 * <p>Preallocated zeros are written only when an entry reaches them through the page cache. Large
 * writes go to the {@link DirectAppender}, for which they would double the disk traffic.
 */
final class SegmentChannel extends FileChannel {
  /** Shared, so only for absolute reads and slices. */
  static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(256 << 10).asReadOnlyBuffer();

  private final Path path;
  private final FileChannel file;
  private final DirectAppender direct;

  /** The size that Ratis sees, and the real one. Only zeros lie between them. */
  private long size;

  private long storedSize;
  private long position;

  SegmentChannel(Path path, FileChannel file, DirectAppender direct) throws IOException {
    this.path = path;
    this.file = file;
    this.direct = direct;
    size = file.size();
    storedSize = size;
    position = file.position();
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public int write(ByteBuffer from) throws IOException {
    int count = from.remaining();
    long end = direct.append(path, file, position, from);
    if (end < 0) {
      end = writeFully(from, position);
      while (end > storedSize && end < size) {
        end = writeFully(ZEROS.slice(0, (int) Math.min(ZEROS.capacity(), size - end)), end);
      }
    }
    storedSize = Math.max(storedSize, end);
    position += count;
    size = Math.max(size, position);
    return count;
  }

  private long writeFully(ByteBuffer from, long at) throws IOException {
    long end = at;
    while (from.hasRemaining()) {
      end += file.write(from, end);
    }
    return end;
  }

  /** Preallocates. */
  @Override
  public int write(ByteBuffer zeros, long at) {
    if (at != size) {
      throw unused();
    }
    int count = zeros.remaining();
    zeros.position(zeros.limit());
    size += count;
    return count;
  }

  @Override
  public FileChannel truncate(long newSize) throws IOException {
    if (newSize != position) {
      throw unused();
    }
    file.truncate(newSize);
    size = newSize;
    storedSize = newSize;
    return this;
  }

  @Override
  public void force(boolean metaData) throws IOException {
    file.force(metaData);
  }

  @Override
  protected void implCloseChannel() throws IOException {
    try (file) {
      direct.close();
    }
  }

  private static UnsupportedOperationException unused() {
    return new UnsupportedOperationException("another version of Ratis?");
  }

  @Override
  public FileChannel position(long newPosition) {
    throw unused();
  }

  @Override
  public long write(ByteBuffer[] from, int offset, int length) {
    throw unused();
  }

  @Override
  public int read(ByteBuffer to) {
    throw unused();
  }

  @Override
  public long read(ByteBuffer[] to, int offset, int length) {
    throw unused();
  }

  @Override
  public int read(ByteBuffer to, long at) {
    throw unused();
  }

  @Override
  public long transferTo(long at, long count, WritableByteChannel to) {
    throw unused();
  }

  @Override
  public long transferFrom(ReadableByteChannel from, long at, long count) {
    throw unused();
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long at, long length) {
    throw unused();
  }

  @Override
  public FileLock lock(long at, long length, boolean shared) {
    throw unused();
  }

  @Override
  public FileLock tryLock(long at, long length, boolean shared) {
    throw unused();
  }
}
