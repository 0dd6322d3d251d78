package io.engramdb.node.encryption;

import io.engramdb.txlog.api.LogListener;
import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.LogStatus;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.ProposeResult;
import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.api.TxLog;
import io.engramdb.txlog.ratis.LogFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts the DATA records of a log, so that everything above it sees only plaintext. Without a
 * key it only detects encrypted records.
 */
public final class EncryptedLog implements TxLog {
  private static final int PADDED_RECORD_BYTES = 512 << 10;

  private final TxLog log;
  private final DataKeys keys;

  // The proposing thread's.
  private boolean padNext;
  private long paddingLeftBytes;
  private long paddedIndex;

  public EncryptedLog(TxLog log, DataKeys keys) {
    this.log = log;
    this.keys = keys;
  }

  @Override
  public ProposeResult propose(
      long epoch,
      long sequence,
      RecordKind kind,
      byte[] payload,
      int offset,
      int length,
      PositionHolder position) {
    if (kind == RecordKind.LEASE_RENEWAL && length == Long.BYTES && padNext) {
      padNext = false;
      byte[] padding = new byte[PADDED_RECORD_BYTES];
      ProposeResult result =
          log.propose(epoch, sequence, kind, padding, 0, padding.length, position);
      if (result == ProposeResult.APPENDED) {
        paddingLeftBytes -= padding.length;
        paddedIndex = position.index;
      }
      return result;
    }
    if (kind != RecordKind.DATA || !keys.isEnabled()) {
      return log.propose(epoch, sequence, kind, payload, offset, length, position);
    }
    byte[] encrypted = keys.encrypt(epoch, payload, offset, length);
    ProposeResult result =
        encrypted == null
            ? log.propose(epoch, sequence, kind, payload, offset, length, position)
            : log.propose(epoch, sequence, kind, encrypted, 0, encrypted.length, position);
    if (result == ProposeResult.APPENDED) {
      keys.logged(
          encrypted == null ? DataKeys.PLAINTEXT : RecordCipher.keyId(encrypted), position.index);
    }
    return result;
  }

  /**
   * Begins to count padding until it exceeds a segment. That closes the open segment of every
   * member, which Ratis offers no call for.
   */
  void startPadding() {
    paddingLeftBytes = LogFiles.SEGMENT_BYTES + 1;
    paddedIndex = 0;
  }

  /** Replaces the next time mark by zeros, which all readers of the log ignore. */
  void padNextMark() {
    padNext = true;
  }

  boolean isPadding() {
    return paddingLeftBytes > 0;
  }

  /** The index of the newest padding since {@link #startPadding}; 0 if there is none. */
  long paddedIndex() {
    return paddedIndex;
  }

  @Override
  public void expectStart(LogPosition snapshot) {
    log.expectStart(snapshot);
  }

  @Override
  public void start(LogListener listener) throws IOException {
    log.start(new DecryptingListener(listener, keys));
  }

  @Override
  public void start(LogListener listener, LogPosition snapshot) throws IOException {
    log.start(new DecryptingListener(listener, keys), snapshot);
  }

  @Override
  public void replay(long firstIndex, long lastIndex, ReplayConsumer consumer) throws IOException {
    IOException[] unreadable = {null};
    try {
      log.replay(
          firstIndex,
          lastIndex,
          (term, index, kind, payload) -> {
            byte[] plain;
            try {
              plain = kind == RecordKind.DATA ? keys.decrypt(term, index, payload) : payload;
            } catch (IOException e) {
              unreadable[0] = e;
              throw new UncheckedIOException(e);
            }
            consumer.record(term, index, kind, plain);
          });
    } catch (UncheckedIOException e) {
      if (unreadable[0] != null) {
        throw unreadable[0];
      }
      throw e;
    }
  }

  @Override
  public void allowSlowDelivery(boolean allowed) {
    log.allowSlowDelivery(allowed);
  }

  @Override
  public void expediteDelivery() {
    log.expediteDelivery();
  }

  @Override
  public LogStatus status() {
    return log.status();
  }

  @Override
  public long leaderCommitIndex() {
    return log.leaderCommitIndex();
  }

  @Override
  public long nanosSinceLastAppend() {
    return log.nanosSinceLastAppend();
  }

  @Override
  public CompletableFuture<Void> transferLeadership(@Nullable String target, long timeoutMs) {
    return log.transferLeadership(target, timeoutMs);
  }

  @Override
  public void purge(long lastIndex) {
    log.purge(lastIndex);
  }

  @Override
  public CompletableFuture<Void> changeMembers(List<Member> members) {
    return log.changeMembers(members);
  }

  @Override
  public void close() {
    log.close();
  }
}
