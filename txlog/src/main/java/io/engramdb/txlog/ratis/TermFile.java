package io.engramdb.txlog.ratis;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.jspecify.annotations.NullMarked;

/**
 * Ratis' {@code raft-meta}: term and vote as text, without a checksum. Only for a stopped member.
 */
@NullMarked
final class TermFile {
  static final long UNREADABLE = -1;

  private final Path file;

  TermFile(MemberDirectory directory) {
    file = directory.segments().resolve("raft-meta");
  }

  /** Returns the stored term, or {@link #UNREADABLE}. */
  long read() throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      Properties metadata = new Properties();
      metadata.load(in);
      long term = Long.parseLong(metadata.getProperty("term", ""));
      return term >= 0 && metadata.containsKey("votedFor") ? term : UNREADABLE;
    } catch (IllegalArgumentException _) {
      return UNREADABLE;
    }
  }

  /** A voter with peers must not guess its term: it could break a promise to a candidate. */
  void requireReadable() throws IOException {
    if (read() == UNREADABLE) {
      throw new IOException(file + " holds no valid term and vote; replace this member");
    }
  }

  /** Stores a term without a vote. */
  void write(long term) throws IOException {
    ChecksummedFile.replace(file, StandardCharsets.UTF_8.encode("term=" + term + "\nvotedFor=\n"));
  }
}
