package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.TxLog;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.NullMarked;

/** Looks at a member's log files without locking them, whether or not the member runs. */
@NullMarked
public final class LogFiles {
  /** A segment never takes further entries once it holds this much. */
  public static final int SEGMENT_BYTES = 8 << 20;

  private final Path root;

  /** The files in a {@code TxLogConfig.directory}, which need not exist. */
  public LogFiles(Path root) {
    this.root = root;
  }

  private List<Path> segmentDirectories() throws IOException {
    List<Path> all = new ArrayList<>();
    try (DirectoryStream<Path> groups =
        Files.newDirectoryStream(root.resolve(MemberDirectory.STORAGE), Files::isDirectory)) {
      for (Path group : groups) {
        Path directory = group.resolve(MemberDirectory.SEGMENTS);
        if (Files.isDirectory(directory)) {
          all.add(directory);
        }
      }
    } catch (NoSuchFileException _) {
      // A start reports what is missing.
    }
    return all;
  }

  private List<SegmentFile> segments() throws IOException {
    List<SegmentFile> all = new ArrayList<>();
    for (Path directory : segmentDirectories()) {
      all.addAll(SegmentFile.list(directory));
    }
    return all;
  }

  /** Ensures that no power loss brings back a segment that is gone now. A purge does not. */
  public void syncDeletions() throws IOException {
    for (Path directory : segmentDirectories()) {
      ChecksummedFile.force(directory);
    }
  }

  /** The oldest index on disk; {@link Long#MAX_VALUE} if there is none. */
  public long firstIndex() throws IOException {
    return segments().stream().mapToLong(SegmentFile::startIndex).min().orElse(Long.MAX_VALUE);
  }

  /**
   * Passes on the records of each segment up to its first damage, whether committed or not.
   *
   * @throws NoSuchFileException if a running member has renamed or deleted a segment meanwhile
   */
  public void scan(TxLog.ReplayConsumer consumer) throws IOException {
    for (SegmentFile segment : segments()) {
      SegmentScan.of(
          segment,
          (entry, _) -> {
            if (entry.hasStateMachineLogEntry()) {
              ByteString data = entry.getStateMachineLogEntry().getLogData();
              RecordEnvelope header = RecordEnvelope.header(data);
              if (header.epoch() == entry.getTerm()) {
                consumer.record(
                    entry.getTerm(), entry.getIndex(), header.kind(), RecordEnvelope.payload(data));
              }
            }
          });
    }
  }

  public boolean hasSetAside() {
    return Files.exists(root.resolve(MemberDirectory.SET_ASIDE));
  }

  /** Deletes the originals that earlier starts and repairs have preserved. */
  public void deleteSetAside() throws IOException {
    try (Stream<Path> files = Files.walk(root.resolve(MemberDirectory.SET_ASIDE))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
    ChecksummedFile.force(root);
  }
}
