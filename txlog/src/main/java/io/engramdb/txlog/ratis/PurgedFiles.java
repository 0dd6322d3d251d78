package io.engramdb.txlog.ratis;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps segments open while Ratis deletes them. It does that on the thread that flushes the log,
 * and a file system takes milliseconds to free each one. For an open file it only removes the name,
 * and the last close frees the blocks.
 */
@NullMarked
final class PurgedFiles {
  private static final Logger LOG = LoggerFactory.getLogger(PurgedFiles.class);
  private static final int MAX_FILES = 256;

  private final List<FileChannel> files = new ArrayList<>();

  /** Opens the segments. One that cannot be opened is simply freed when Ratis deletes it. */
  PurgedFiles(List<SegmentFile> segments) {
    for (SegmentFile segment : segments.subList(0, Math.min(MAX_FILES, segments.size()))) {
      try {
        files.add(FileChannel.open(segment.path()));
      } catch (IOException e) {
        LOG.debug("Cannot open {} before its purge", segment.path(), e);
      }
    }
  }

  /** Closes the files on a thread of their own. */
  void closeInBackground() {
    Thread.ofPlatform().name("log-purge").daemon().start(this::close);
  }

  private void close() {
    for (FileChannel file : files) {
      try {
        file.close();
      } catch (IOException e) {
        LOG.debug("Cannot close a purged segment", e);
      }
    }
  }
}
