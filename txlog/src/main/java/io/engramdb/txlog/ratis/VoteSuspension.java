package io.engramdb.txlog.ratis;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a voter that has lost entries out of elections until it has them back.
 *
 * <p>Let T be the voter's term when the damage is found. All it has forgotten was acknowledged in
 * terms up to T. It moves to T + 1, which deposes a leader that still counts those
 * acknowledgements. Any leader of a later term was elected without this voter, so its quorum
 * includes an intact holder of every entry committed up to T, and those entries precede its own.
 * The voter is therefore complete once it durably holds an entry of a term above T.
 *
 * <p>The file holds T (8 bytes, big-endian), framed as a {@link ChecksummedFile}. Thread-safe.
 */
@NullMarked
final class VoteSuspension {
  private static final Logger LOG = LoggerFactory.getLogger(VoteSuspension.class);
  private static final int MAGIC = 0x45524356;
  private static final long NONE = -1;

  private final MemberDirectory directory;
  private final Path file;
  private final TermFile termFile;
  private volatile long damagedTerm;

  VoteSuspension(MemberDirectory directory) throws IOException {
    this.directory = directory;
    file = directory.root().resolve("recovering");
    termFile = new TermFile(directory);
    damagedTerm = Files.exists(file) ? ChecksummedFile.read(file, MAGIC).getLong() : NONE;
  }

  boolean isActive() {
    return damagedTerm != NONE;
  }

  /** Returns whether the vote stays suspended for a log whose last entry has this term. */
  boolean outlasts(long lastTerm) {
    return isActive() && lastTerm <= damagedTerm;
  }

  /** Suspends the vote; call before Ratis starts and before any evidence of damage is removed. */
  void begin(long lastTerm) throws IOException {
    long term = Math.max(lastTerm, termFile.read());
    ChecksummedFile.write(file, MAGIC, ByteBuffer.allocate(Long.BYTES).putLong(term).array());
    damagedTerm = term;
    termFile.write(term + 1);
  }

  /** Restores the vote. */
  synchronized void end() throws IOException {
    if (isActive()) {
      Files.deleteIfExists(file);
      ChecksummedFile.force(directory.root());
      damagedTerm = NONE;
    }
  }

  /** Restores the vote if an entry of this term, now durable here, proves the log complete. */
  void reached(long term) throws IOException {
    if (isActive() && !outlasts(term)) {
      end();
      LOG.warn(
          "The log in {} has recovered from its peers; this member votes again", directory.root());
    }
  }
}
