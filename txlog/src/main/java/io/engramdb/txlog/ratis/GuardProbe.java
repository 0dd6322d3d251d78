package io.engramdb.txlog.ratis;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proves at start that the {@link AppendGuard} is in the path: sends, over the network, to the
 * member's own port, an append that only a guard refuses. A member in which it is acknowledged, or
 * answered by anybody else, does not start.
 */
final class GuardProbe {
  private static final Logger LOG = LoggerFactory.getLogger(GuardProbe.class);

  /** Attempts are counted instead of time, so a pause of the process costs only one. */
  static final int MAX_ATTEMPTS = 20;

  /** Longer than the link waits for its connection. */
  private static final Duration ATTEMPT_LIMIT = Duration.ofSeconds(25);

  private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

  private GuardProbe() {}

  /**
   * Runs the test.
   *
   * @throws IOException if the guard did not do its work
   */
  static void run(RaftServer server, AppendGuard guard) throws IOException {
    if (!(server.getServerRpc() instanceof MemberRpc rpc)) {
      throw new IOException("the append guard is not in the path: " + server.getRpcType());
    }
    long before = guard.refusedProbeCount();
    run(
        rpc.getInetSocketAddress().getPort(),
        () -> rpc.appendToSelf(request(server, guard)),
        () -> guard.refusedProbeCount() > before,
        RETRY_PAUSE);
  }

  static void run(
      int port, Supplier<Future<?>> append, BooleanSupplier guardHasRefused, Duration retryPause)
      throws IOException {
    try {
      for (int attempt = 1; ; attempt++) {
        String obstacle = attempt(append.get(), guardHasRefused);
        if (obstacle == null) {
          return;
        }
        if (attempt == MAX_ATTEMPTS) {
          throw new IOException(
              "this member could not reach its own log port %s in %s attempts: %s"
                      .formatted(port, attempt, obstacle)
                  + ". Check the firewall and the load of the machine");
        }
        LOG.warn("Waiting for this member to reach its own log port {}: {}", port, obstacle);
        LockSupport.parkNanos(retryPause.toNanos());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while testing the append guard", e);
    }
  }

  /** Returns why the append got no answer, or null if the guard has refused it. */
  private static @Nullable String attempt(Future<?> reply, BooleanSupplier guardHasRefused)
      throws IOException, InterruptedException {
    try {
      reply.get(ATTEMPT_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
      throw new IOException("the append guard acknowledged an append of a past term");
    } catch (ExecutionException e) {
      if (guardHasRefused.getAsBoolean()) {
        return null;
      }
      // A connection may break or, on a busy machine, come about too slowly.
      if (e.getCause() instanceof ConnectException broken) {
        return String.valueOf(broken.getMessage());
      }
      throw new IOException("the append guard is not in the path of appends", e.getCause());
    } catch (TimeoutException e) {
      return "no answer within " + ATTEMPT_LIMIT.toSeconds() + " s";
    }
  }

  private static AppendEntriesRequestProto request(RaftServer server, AppendGuard guard) {
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(server.getId().toByteString())
                .setReplyId(server.getId().toByteString())
                .setRaftGroupId(
                    RaftGroupIdProto.newBuilder().setId(guard.probeGroup().toByteString())))
        .setLeaderTerm(1)
        .addEntries(LogEntryProto.newBuilder().setTerm(1).setIndex(0))
        .build();
  }
}
