package io.engramdb.node.encryption;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.peer.LaneFormat;
import io.engramdb.node.peer.v1.Envelope;
import io.engramdb.node.peer.v1.KeyReport;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.voter.LogVoterServer;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the data members whether a log voter still stores records that are not under the active
 * key. Records name their keys, so the voter needs none.
 */
public final class VoterKeys {
  private static final Logger LOG = LoggerFactory.getLogger(VoterKeys.class);

  /** Whoever sends a report reads envelopes. */
  private static final LaneFormat FORMAT = new LaneFormat.Members(() -> FeatureVersion.LATEST);

  private final LogVoterServer voter;
  private final Path directory;
  private volatile @Nullable KeyReport fromPrimary;

  // The polling thread's.
  private @Nullable KeyReport examining;
  private @Nullable LogKeys log;
  private @Nullable KeyMarker marker;
  private boolean failed;

  /** Registers for messages, so it must be created before the voter starts. */
  public VoterKeys(LogVoterServer voter, Path logDirectory) {
    this.voter = voter;
    directory = logDirectory;
    voter.onMessage(this::received);
  }

  private void received(String from, byte[] frame) {
    try {
      Envelope envelope = FORMAT.read(frame);
      if (envelope != null && envelope.getType().equals(KeyReports.TYPE.name())) {
        KeyReport report = KeyReport.parseFrom(envelope.getPayload());
        if (report.getSwitchedIndex() > 0 && report.getActiveKey() != DataKeys.PLAINTEXT) {
          fromPrimary = report;
        }
      }
    } catch (IOException e) {
      LOG.debug("Ignoring a message of {}", from, e);
    }
  }

  /**
   * Reads the disk and reports. Call it about once a second; it does nothing without encryption.
   */
  public void poll() {
    KeyReport primary = fromPrimary;
    if (primary == null) {
      return;
    }
    KeyReport since = examining;
    if (since == null || since.getActiveKey() != primary.getActiveKey()) {
      since = primary;
      examining = primary;
      log = null;
    }
    try {
      if (voter.status().flushedIndex() >= since.getSwitchedIndex()
          && voter.status().commitIndex() >= since.getSwitchedIndex()) {
        send(examine(primary));
      }
      failed = false;
    } catch (NoSuchFileException _) {
      // A segment was renamed or deleted meanwhile.
    } catch (IOException e) {
      if (!failed) {
        LOG.warn("Cannot examine the encryption of the log: {}", e.toString());
      }
      failed = true;
    }
  }

  private KeyReport examine(KeyReport primary) throws IOException {
    long active = primary.getActiveKey();
    KeyReport.Builder report = KeyReport.newBuilder().setActiveKey(active);
    KeyMarker finished = new KeyMarker(active, true);
    if (marker == null) {
      marker = KeyMarker.read(directory);
    }
    if (finished.equals(marker)) {
      return report.setClean(true).build();
    }
    LogKeys keys = log;
    if (keys == null) {
      marker = new KeyMarker(active, false);
      marker.write(directory);
      keys = new LogKeys(directory);
      keys.scan();
      log = keys;
    }
    Set<Long> ids = keys.onDisk();
    boolean stale = ids.stream().anyMatch(id -> id != active);
    if (stale && primary.getCompactIndex() > 0) {
      // The voter may have missed the floor's record.
      voter.log().purge(primary.getFloorIndex());
    }
    boolean clean = !stale && KeyInventory.discardSetAside(keys, !voter.isRecovering());
    if (clean) {
      finished.write(directory);
      marker = finished;
    }
    return report
        .setStaleLog(stale)
        .setPlaintext(ids.contains(DataKeys.PLAINTEXT))
        .setClean(clean)
        .build();
  }

  private void send(KeyReport report) {
    byte[] frame = FORMAT.write(Envelope.newBuilder().setType(KeyReports.TYPE.name()), report);
    voter.members().stream()
        .filter(member -> member.role() != Member.Role.LOG_VOTER)
        .forEach(member -> voter.send(member.name(), frame));
  }
}
