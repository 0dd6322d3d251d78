package io.engramdb.txlog.ratis;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reduces the segment files to the usable log that a {@link LogInspection} found, and makes that
 * log durable. Files are preserved under {@code set-aside} before they lose bytes. A crash at any
 * step leaves a state that the next start completes.
 */
@NullMarked
final class SegmentTrimmer {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentTrimmer.class);
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSSSSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);
  private static final String LEFTOVER = "leftover-";

  /** Crash leftovers are routine, so only the newest are kept. Damaged files are never deleted. */
  private static final int KEPT_LEFTOVERS = 4;

  private final MemberDirectory directory;
  private final LogInspection log;
  private final Path aside;

  SegmentTrimmer(MemberDirectory directory, LogInspection log) {
    this.directory = directory;
    this.log = log;
    aside =
        directory
            .setAside()
            .resolve((log.isDamaged() ? "damaged-" : LEFTOVER) + STAMP.format(Instant.now()));
  }

  void run() throws IOException {
    long lastIndex = log.usable().isEmpty() ? -1 : log.last().index();
    List<SegmentFile> unusable = new ArrayList<>(log.segments());
    log.usable().forEach(segment -> unusable.remove(segment.file()));
    if (!unusable.isEmpty() || !log.problem().isEmpty()) {
      new FlushMark(Math.min(lastIndex, log.mark().index()), true).store(directory.flushMarkFile());
    }
    for (SegmentFile segment : unusable.reversed()) {
      remove(segment.path());
    }
    if (!log.usable().isEmpty()) {
      rewriteEnd(log.usable().getLast());
    }
    for (LogInspection.Usable segment : log.usable()) {
      if (!segment.file().isOpen() || segment.lastIndex() < lastIndex) {
        nameByContent(segment);
      }
    }
    ChecksummedFile.force(directory.segments());
    new FlushMark(lastIndex, false).store(directory.flushMarkFile());
    if (Files.exists(aside)) {
      LOG.warn(
          "The log continues after {} ({}); the original files are in {}",
          log.last(),
          log.problem(),
          aside);
      deleteOldLeftovers();
    }
  }

  private void remove(Path file) throws IOException {
    if (log.problem().isEmpty()) {
      LOG.info("Deleting {}: it is empty or replaced by the snapshot", file);
      Files.delete(file);
    } else {
      Files.move(file, asideOf(file));
      ChecksummedFile.force(aside);
    }
    ChecksummedFile.force(directory.segments());
  }

  /**
   * Ratis treats everything it reads at start as flushed. A sync alone does not make that true:
   * after a failed fsync Linux keeps the pages readable but marks them clean.
   */
  private void rewriteEnd(LogInspection.Usable segment) throws IOException {
    Path file = segment.file().path();
    if (segment.hasBadTail()) {
      ChecksummedFile.force(Files.copy(file, asideOf(file)));
      ChecksummedFile.force(aside);
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      ByteBuffer bytes = log.unmarkedBytes();
      while (bytes.hasRemaining()) {
        channel.write(bytes, bytes.position());
      }
      channel.truncate(segment.goodBytes());
      channel.force(true);
    }
  }

  private static void nameByContent(LogInspection.Usable segment) throws IOException {
    SegmentFile file = segment.file();
    if (file.endIndex() != segment.lastIndex()) {
      Files.move(
          file.path(),
          file.path().resolveSibling("log_" + file.startIndex() + "-" + segment.lastIndex()));
    }
  }

  private Path asideOf(Path file) throws IOException {
    if (Files.notExists(aside)) {
      Files.createDirectories(aside);
      ChecksummedFile.force(directory.setAside());
      ChecksummedFile.force(directory.root());
    }
    return aside.resolve(file.getFileName());
  }

  private void deleteOldLeftovers() throws IOException {
    List<Path> old;
    try (Stream<Path> folders = Files.list(directory.setAside())) {
      old =
          folders
              .filter(
                  folder ->
                      folder.getFileName().toString().startsWith(LEFTOVER) && !folder.equals(aside))
              .sorted(Comparator.reverseOrder())
              .skip(KEPT_LEFTOVERS - 1)
              .toList();
    }
    for (Path folder : old) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
