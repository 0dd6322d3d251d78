package io.engramdb.txlog.ratis;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A checksummed copy of the newest committed membership entry. After compaction Ratis has the
 * membership only in {@code raft-meta.conf}, which has no checksum. If that file is missing, Ratis
 * falls back to the members the shard began with.
 */
@NullMarked
final class StoredMembership {
  private static final Logger LOG = LoggerFactory.getLogger(StoredMembership.class);
  private static final int MAGIC = 0x454D4252;

  private final Path copy;
  private final Path original;
  private final Path founders;
  private @Nullable LogEntryProto newest;

  /** Reads both files; changes nothing. */
  StoredMembership(MemberDirectory directory) {
    copy = directory.root().resolve("members");
    original = directory.segments().resolve("raft-meta.conf");
    founders = directory.segments().resolve("raft-meta.bootstrap");
    newest = read(copy);
    // Newer after a crash between the two writes, or after an earlier release ran here.
    LogEntryProto ofRatis = read(original);
    if (ofRatis != null && isNewer(ofRatis)) {
      newest = ofRatis;
    }
  }

  /** Returns whether a membership was stored and neither file is readable. */
  boolean isLost() {
    return newest == null && (Files.exists(copy) || Files.exists(original));
  }

  @Nullable LogEntryProto newest() {
    return newest;
  }

  /** An entry without a term comes from a snapshot notice and may be uncommitted. */
  static boolean isProvisional(LogEntryProto entry) {
    return entry.getTerm() == 0;
  }

  /** Records a committed membership. */
  void committed(LogEntryProto entry) throws IOException {
    boolean provisional = newest != null && isProvisional(newest);
    if (!isProvisional(entry) && (provisional || isNewer(entry))) {
      ChecksummedFile.write(copy, MAGIC, entry.toByteArray());
      newest = entry;
    }
  }

  /** Makes both files hold this entry, or removes them; only while Ratis is not running. */
  void reset(@Nullable LogEntryProto entry) throws IOException {
    // Ratis stores the members that it was started with. It would refuse other ones from
    // FallbackMembership, and would prefer the stored ones to none.
    Files.deleteIfExists(founders);
    newest = entry;
    if (entry == null) {
      Files.deleteIfExists(original);
      Files.deleteIfExists(copy);
      return;
    }
    if (!entry.equals(read(original))) {
      ChecksummedFile.replace(original, ByteBuffer.wrap(entry.toByteArray()));
    }
    if (!entry.equals(read(copy))) {
      ChecksummedFile.write(copy, MAGIC, entry.toByteArray());
    }
  }

  private boolean isNewer(LogEntryProto entry) {
    return newest == null || entry.getIndex() > newest.getIndex();
  }

  private @Nullable LogEntryProto read(Path file) {
    if (Files.notExists(file)) {
      return null;
    }
    try {
      LogEntryProto entry =
          LogEntryProto.parseFrom(
              file.equals(copy)
                  ? ChecksummedFile.read(file, MAGIC)
                  : ByteBuffer.wrap(Files.readAllBytes(file)));
      if (entry.getConfigurationEntry().getPeersCount() == 0) {
        throw new IOException("it names no member");
      }
      return entry;
    } catch (IOException e) {
      LOG.warn("Cannot read the membership in {}: {}", file, e.getMessage());
      return null;
    }
  }
}
