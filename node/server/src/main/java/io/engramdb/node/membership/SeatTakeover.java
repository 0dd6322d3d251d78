package io.engramdb.node.membership;

import io.engramdb.node.base.Futures;
import io.engramdb.txlog.api.LogMembership;
import io.engramdb.txlog.api.LogStatus;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.Seats;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * With {@code log-bootstrap}, makes the primary replace a silent member when a new disk asks for
 * its seat. Polled by one thread; never blocks.
 */
public final class SeatTakeover {
  private static final Logger LOG = LoggerFactory.getLogger(SeatTakeover.class);
  private static final long RETRY_SECONDS = 1;

  private final LogMembership log;
  private final long silenceMs;
  private final boolean anyHost;
  private final Set<String> admitting = ConcurrentHashMap.newKeySet();

  /**
   * Creates the policy.
   *
   * @param anyHost whether a successor may have another host. A certificate proves only the host if
   *     its authority also signs for applications
   */
  public SeatTakeover(LogMembership log, long silenceMs, boolean anyHost) {
    this.log = log;
    this.silenceMs = silenceMs;
    this.anyHost = anyHost;
  }

  public void poll(LogStatus status) {
    if (!status.leading()) {
      return;
    }
    List<Member> members = log.members();
    for (Member member : members) {
      // An earlier primary may have added the successor without removing its predecessor.
      members.stream()
          .filter(old -> member.replaced().contains(old.name()))
          .forEach(old -> replace(old, member));
    }
    for (Member joining : log.joining()) {
      List<Member> holders =
          members.stream()
              .filter(each -> Seats.of(each.name()).equals(Seats.of(joining.name())))
              .toList();
      if (holders.size() == 1 && mayReplace(holders.getFirst(), joining, status)) {
        replace(holders.getFirst(), joining);
      }
    }
  }

  private boolean mayReplace(Member old, Member successor, LogStatus status) {
    return (anyHost || old.host().equals(successor.host()))
        && status.peers().stream()
            .anyMatch(peer -> peer.name().equals(old.name()) && peer.lastHeardMs() > silenceMs);
  }

  private void replace(Member old, Member successor) {
    if (admitting.add(successor.name())) {
      Futures.whenDone(
          log.replace(old.name(), successor.name()),
          (_, failure) -> finished(old.name(), successor.name(), failure));
    }
  }

  private void finished(String old, String successor, @Nullable Throwable failure) {
    if (failure == null) {
      LOG.info("{} has replaced {}", successor, old);
    } else {
      LOG.warn("{} cannot replace {} yet: {}", successor, old, failure.getMessage());
    }
    CompletableFuture.delayedExecutor(RETRY_SECONDS, TimeUnit.SECONDS)
        .execute(() -> admitting.remove(successor));
  }
}
