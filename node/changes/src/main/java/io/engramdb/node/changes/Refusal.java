package io.engramdb.node.changes;

import io.engramdb.node.base.Failures;
import io.engramdb.node.changes.v1.ShardReply;
import io.engramdb.node.changes.v1.ShardReply.Status;
import io.engramdb.node.changes.v1.ShardRequest;
import io.engramdb.node.feed.LogCursor;
import io.engramdb.node.peer.PeerCallException;
import io.engramdb.snapshot.time.UnclearTimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends a {@link ShardRequest} with a status other than OK. */
final class Refusal extends RuntimeException {
  private static final Logger LOG = LoggerFactory.getLogger(Refusal.class);

  private final Status status;

  Refusal(Status status, String reason) {
    super(reason, null, false, false);
    this.status = status;
  }

  static Refusal retry(String reason) {
    return new Refusal(Status.RETRY, reason);
  }

  static Refusal missing(long index) {
    return new Refusal(Status.MISSING, "index " + index + " is in no log or archive");
  }

  static Refusal foreign() {
    return new Refusal(Status.FOREIGN, "another history");
  }

  /** Classifies any failure of a request. */
  static Refusal of(Throwable thrown) {
    Throwable failure = Failures.unwrap(thrown);
    return switch (failure) {
      case Refusal refusal -> refusal;
      case UncheckedIOException e when e.getCause() != null -> of(e.getCause());
      case LogCursor.GapException gap -> new Refusal(Status.MISSING, reason(gap));
      case LogCursor.HistoryException _ -> foreign();
      case UnclearTimeException _ -> new Refusal(Status.UNCLEAR_TIME, reason(failure));
      case IOException _, PeerCallException _ -> retry(reason(failure));
      case RejectedExecutionException _ -> retry("too many reads are waiting");
      default -> {
        LOG.error("Reading changes failed", failure);
        yield retry("internal error, see the node's log");
      }
    };
  }

  private static String reason(Throwable failure) {
    return String.valueOf(failure.getMessage()).replaceAll("[\\r\\n]+", " ");
  }

  boolean isMissing() {
    return status == Status.MISSING;
  }

  ShardReply toReply() {
    return ShardReply.newBuilder().setStatus(status).setMessage(reason(this)).build();
  }
}
