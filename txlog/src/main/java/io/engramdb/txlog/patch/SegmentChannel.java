package io.engramdb.txlog.patch;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;

/**
 * A file that only its owner changes, so that it knows its size and position without asking the
 * system.
 *
 * <p>Ratis 3.3.0 asks for both before each entry. That costs two system calls, and more: since
 * Linux 6.13 a write after somebody has asked for a file's state gets a time of its own, and on an
 * ext4 without journal the flush after it then writes the file's inode too. One thread at a time.
 */
final class SegmentChannel extends FileChannel {
  private final FileChannel file;
  private long size;
  private long position;

  SegmentChannel(FileChannel file) throws IOException {
    this.file = file;
    lookAgain();
  }

  private void lookAgain() throws IOException {
    size = file.size();
    position = file.position();
  }

  private void wrote(long from, long count) {
    if (count > 0) { // An empty write beyond the end does not make the file longer.
      size = Math.max(size, from + count);
    }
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
  public FileChannel position(long newPosition) throws IOException {
    file.position(newPosition);
    position = newPosition;
    return this;
  }

  @Override
  public int write(ByteBuffer from) throws IOException {
    int count = file.write(from);
    wrote(position, count);
    position += count;
    return count;
  }

  @Override
  public long write(ByteBuffer[] from, int offset, int length) throws IOException {
    long count = file.write(from, offset, length);
    wrote(position, count);
    position += count;
    return count;
  }

  @Override
  public int write(ByteBuffer from, long at) throws IOException {
    int count = file.write(from, at);
    wrote(at, count);
    return count;
  }

  @Override
  public FileChannel truncate(long newSize) throws IOException {
    file.truncate(newSize);
    lookAgain();
    return this;
  }

  @Override
  public void force(boolean metaData) throws IOException {
    file.force(metaData);
  }

  @Override
  public int read(ByteBuffer to) throws IOException {
    int count = file.read(to);
    position += Math.max(0, count);
    return count;
  }

  @Override
  public long read(ByteBuffer[] to, int offset, int length) throws IOException {
    long count = file.read(to, offset, length);
    position += Math.max(0, count);
    return count;
  }

  @Override
  public int read(ByteBuffer to, long at) throws IOException {
    return file.read(to, at);
  }

  @Override
  public long transferTo(long at, long count, WritableByteChannel to) throws IOException {
    return file.transferTo(at, count, to);
  }

  @Override
  public long transferFrom(ReadableByteChannel from, long at, long count) throws IOException {
    try {
      return file.transferFrom(from, at, count);
    } finally {
      lookAgain(); // It may have written some before it failed.
    }
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long at, long length) throws IOException {
    MappedByteBuffer mapped = file.map(mode, at, length);
    lookAgain(); // It may have grown.
    return mapped;
  }

  @Override
  public FileLock lock(long at, long length, boolean shared) throws IOException {
    return file.lock(at, length, shared);
  }

  @Override
  public FileLock tryLock(long at, long length, boolean shared) throws IOException {
    return file.tryLock(at, length, shared);
  }

  @Override
  protected void implCloseChannel() throws IOException {
    file.close();
  }
}
