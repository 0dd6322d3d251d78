package io.engramdb.node.shard;

import io.engramdb.node.command.AsyncReply;
import io.engramdb.node.command.CatalogChange;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.DeferredReply;
import io.engramdb.node.command.KeyWait;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the reply of the last request depends on; filled anew by each execution. Shard thread only.
 */
public final class Outcome {
  /** The record that must be committed before the reply leaves; 0 for none. */
  public long neededSequence;

  /** The reply shows data without a record of its own: the lease must be checked. */
  public boolean needsLease;

  /** A command that is always sync has run, alone or in a transaction or script. */
  public boolean alwaysSync;

  /** The error that was answered, or null. */
  public @Nullable CommandError error;

  /** Admission refused the command with {@link #error}, so it has not run. */
  public boolean rejected;

  /** The handler answers later; nothing was written. */
  public @Nullable DeferredReply deferred;

  /** Whether this was the first half of a command, and the second comes later. */
  boolean isUnfinished() {
    return blocked != null
        || missingBytes > 0
        || (deferred != null
            && (deferred instanceof AsyncReply || deferred.executedAgain() != null));
  }

  /** The handler waits for keys; nothing was written. */
  public @Nullable KeyWait blocked;

  /** Something that is no key changes with the commit: the client runs nothing until then. */
  public boolean changesWhenCommitted;

  /** The command did not fit, has done nothing and is to be submitted again; 0 otherwise. */
  public long missingBytes;

  /** A script has met a lock. Its request was undone, and is to be submitted again. */
  public boolean metLock;

  /** How long the command ran. */
  public long elapsedNanos;

  /** A change for the catalog, and the reply writer's mark at which its reply belongs. */
  public record CatalogCall(CatalogChange change, int replyMark) {}

  /** The changes that the session must submit to the catalog; null if there are none. */
  public @Nullable List<CatalogCall> catalogCalls;

  void addCatalogCall(CatalogChange change, int replyMark) {
    if (catalogCalls == null) {
      catalogCalls = new ArrayList<>();
    }
    catalogCalls.add(new CatalogCall(change, replyMark));
  }

  void clear() {
    catalogCalls = null;
    missingBytes = 0;
    metLock = false;
    elapsedNanos = 0;
    neededSequence = 0;
    needsLease = false;
    alwaysSync = false;
    deferred = null;
    blocked = null;
    changesWhenCommitted = false;
    error = null;
    rejected = false;
  }
}
