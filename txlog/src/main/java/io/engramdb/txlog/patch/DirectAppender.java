package io.engramdb.txlog.patch;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends to the open segment with direct I/O while the writes are large. That avoids allocating
 * and copying into the page cache, and the blocks need no zeros beforehand. The caller still syncs.
 *
 * <p>Direct writes cover whole blocks, so each repeats the last partial block and ends with zeros,
 * as a write through the page cache does. One instance serves all segments of a log. Disk thread
 * only.
 */
@NullMarked
final class DirectAppender implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(DirectAppender.class);

  /** The mean size of a write from which direct I/O is faster than overwriting zeros. */
  static final int LARGE_BYTES = 96 << 10;

  private static final int SMOOTHING = 8;
  private static final int STAGING_BYTES = 1 << 20;
  private static final int MAX_BLOCK_BYTES = 64 << 10;

  private int meanBytes;
  private boolean unsupported;
  private @Nullable FileChannel direct;
  private ByteBuffer staging = ByteBuffer.allocate(0);
  private int blockBytes;

  /** The file position after the partial block at the start of {@link #staging}; -1 if none. */
  private long stagedEnd = -1;

  /**
   * Writes all bytes at the end of the log, or leaves them to the caller.
   *
   * @param buffered the same file, to read its last block
   * @return the end of what was written, including the padding; or -1, and the source is unchanged
   */
  long append(Path path, FileChannel buffered, long position, ByteBuffer source)
      throws IOException {
    meanBytes += (source.remaining() - meanBytes) / SMOOTHING;
    if (unsupported || meanBytes < LARGE_BYTES) {
      return -1;
    }
    try {
      long end = write(direct == null ? open(path) : direct, buffered, position, source.slice());
      source.position(source.limit());
      return end;
    } catch (IOException | UnsupportedOperationException | ReflectiveOperationException e) {
      // The caller writes the same bytes again. If the disk has failed, that write or its sync
      // fails.
      LOG.info("Writing the log through the page cache; direct I/O failed: {}", e.toString());
      unsupported = true;
      repairLastBlock(buffered, position);
      return -1;
    }
  }

  private FileChannel open(Path path) throws IOException, ReflectiveOperationException {
    if (staging.capacity() == 0) {
      long block = Files.getFileStore(path).getBlockSize();
      if (block > MAX_BLOCK_BYTES || Long.bitCount(block) != 1) {
        throw new UnsupportedOperationException("blocks of " + block + " bytes");
      }
      blockBytes = (int) block;
      staging = ByteBuffer.allocateDirect(STAGING_BYTES + blockBytes).alignedSlice(blockBytes);
    }
    // By name, because javac's warning about the module jdk.unsupported cannot be suppressed.
    Object option =
        Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
    direct = FileChannel.open(path, StandardOpenOption.WRITE, (OpenOption) option);
    return direct;
  }

  private long write(FileChannel file, FileChannel buffered, long position, ByteBuffer source)
      throws IOException {
    if (stagedEnd != position) {
      stageLastBlock(buffered, position);
    }
    long paddedEnd;
    do {
      int kept = (int) (stagedEnd % blockBytes);
      long start = stagedEnd - kept;
      int taken = Math.min(source.remaining(), staging.capacity() - kept);
      int used = kept + taken;
      int padded = Math.ceilDiv(used, blockBytes) * blockBytes;
      staging.clear().put(kept, source, source.position(), taken);
      staging.put(used, SegmentChannel.ZEROS, 0, padded - used).limit(padded);
      while (staging.hasRemaining()) {
        file.write(staging, start + staging.position());
      }
      source.position(source.position() + taken);
      staging.put(0, staging, used - used % blockBytes, used % blockBytes);
      stagedEnd = start + used;
      paddedEnd = start + padded;
    } while (source.hasRemaining());
    return paddedEnd;
  }

  private void stageLastBlock(FileChannel buffered, long position) throws IOException {
    stagedEnd = -1;
    staging.clear().limit((int) (position % blockBytes));
    while (staging.hasRemaining()) {
      if (buffered.read(staging, position - staging.remaining()) < 0) {
        throw new EOFException("the segment ends before " + position);
      }
    }
    stagedEnd = position;
  }

  /** A failed write may have damaged the earlier entries in its first block. */
  private void repairLastBlock(FileChannel buffered, long position) throws IOException {
    if (stagedEnd == position) {
      staging.clear().limit((int) (position % blockBytes));
      while (staging.hasRemaining()) {
        buffered.write(staging, position - staging.remaining());
      }
    }
  }

  /** Closes the current segment; the next append opens another. */
  @Override
  public void close() throws IOException {
    FileChannel file = direct;
    direct = null;
    stagedEnd = -1;
    if (file != null) {
      file.close();
    }
  }
}
