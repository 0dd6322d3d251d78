package io.engramdb.txlog.patch;

import static io.engramdb.txlog.patch.RatisFields.SEGMENTED;
import static io.engramdb.txlog.patch.RatisFields.field;
import static io.engramdb.txlog.patch.RatisFields.get;
import static io.engramdb.txlog.patch.RatisFields.getOrNull;
import static io.engramdb.txlog.patch.RatisFields.set;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges two things with which Ratis 3.3.1 writes each segment of the log, for want of options:
 * the checksum by {@link LogChecksum} and the file by {@link SegmentChannel}.
 *
 * <p>Disk thread only, but for the constructor and {@link #isUsedBy}.
 */
final class SegmentWriter {
  private static final String STREAM = SEGMENTED + "SegmentedRaftLogOutputStream";
  private static final Field WORKER = field(SEGMENTED + "SegmentedRaftLog", "fileLogWorker");
  private static final Field WRITER = field(SEGMENTED + "SegmentedRaftLogWorker", "out");
  private static final Field CHECKSUM = field(STREAM, "checksum");
  private static final Field BUFFER = field(STREAM, "out");
  private static final Field FILE = field(SEGMENTED + "BufferedWriteChannel", "fileChannel");

  private final LogChecksum checksum = new LogChecksum();
  private final DirectAppender direct = new DirectAppender();
  private final Path directory;
  private final Object worker;

  /** The writer that was seen last; it has both. */
  private @Nullable Object seen;

  SegmentWriter(RaftServer.Division member) {
    directory = member.getRaftStorage().getStorageDir().getCurrentDir().toPath();
    worker = get(WORKER, member.getRaftLog());
  }

  /** To be called between two entries: looks whether a new segment was begun. */
  void look() {
    Object writer = getOrNull(WRITER, worker);
    if (writer == null || writer == seen) {
      return;
    }
    Object buffer = get(BUFFER, writer);
    try {
      // The buffer's name is that of its file, possibly followed by " (append)".
      Path path = directory.resolve(buffer.toString().replaceFirst(" .*", ""));
      set(FILE, buffer, new SegmentChannel(path, (FileChannel) get(FILE, buffer), direct));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    set(CHECKSUM, writer, checksum);
    seen = writer;
  }

  /** Whether the open segment is written with both. */
  static boolean isUsedBy(RaftServer.Division member) {
    Object writer = getOrNull(WRITER, get(WORKER, member.getRaftLog()));
    return writer != null
        && get(CHECKSUM, writer) instanceof LogChecksum
        && get(FILE, get(BUFFER, writer)) instanceof SegmentChannel;
  }
}
