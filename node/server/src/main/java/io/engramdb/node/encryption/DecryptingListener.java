package io.engramdb.node.encryption;

import io.engramdb.snapshot.objects.sealed.MissingKeyException;
import io.engramdb.txlog.api.LogListener;
import io.engramdb.txlog.api.RecordKind;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Decrypts committed records. After one that it cannot read, it delivers no further entry. */
final class DecryptingListener implements LogListener {
  private final LogListener next;
  private final DataKeys keys;
  private volatile boolean failed;

  DecryptingListener(LogListener next, DataKeys keys) {
    this.next = next;
    this.keys = keys;
  }

  @Override
  public void onCommitted(
      long term,
      long index,
      long epoch,
      long sequence,
      RecordKind kind,
      byte @Nullable [] payload,
      boolean mine) {
    byte[] plain =
        kind == RecordKind.DATA && payload != null && !failed
            ? decrypt(term, index, payload)
            : payload;
    if (!failed) {
      next.onCommitted(term, index, epoch, sequence, kind, plain, mine);
    }
  }

  private byte @Nullable [] decrypt(long term, long index, byte[] payload) {
    long id = RecordCipher.keyId(payload);
    try {
      byte[] plain = keys.decrypt(term, index, payload);
      if (keys.isEnabled()) {
        keys.logged(id, index);
      }
      return plain;
    } catch (IOException e) {
      failed = true;
      next.onLogFailed(e instanceof MissingKeyException missing ? keys.refuse(id, missing) : e);
      return null;
    }
  }

  @Override
  public void onInternalEntry(long term, long index) {
    if (!failed) {
      next.onInternalEntry(term, index);
    }
  }

  @Override
  public void onLeaderReady(long term, long startIndex) {
    if (!failed) {
      next.onLeaderReady(term, startIndex);
    }
  }

  @Override
  public void onCommittedAhead(long term, long index) {
    next.onCommittedAhead(term, index);
  }

  @Override
  public void onTruncated(long firstRemovedIndex) {
    keys.log().truncated(firstRemovedIndex);
    next.onTruncated(firstRemovedIndex);
  }

  @Override
  public void onElected(long term) {
    next.onElected(term);
  }

  @Override
  public void onLeadershipLost(long term) {
    next.onLeadershipLost(term);
  }

  @Override
  public void onLeaderChanged(@Nullable String leader, long term) {
    next.onLeaderChanged(leader, term);
  }

  @Override
  public void onLogFailed(Throwable cause) {
    next.onLogFailed(cause);
  }

  @Override
  public void onTooFarBehind(long firstAvailableIndex) {
    next.onTooFarBehind(firstAvailableIndex);
  }

  @Override
  public boolean hasRoom(int payloadBytes) {
    return next.hasRoom(payloadBytes);
  }

  @Override
  public boolean delaysAppends() {
    return next.delaysAppends();
  }

  @Override
  public long maxBacklogBytes() {
    return next.maxBacklogBytes();
  }
}
