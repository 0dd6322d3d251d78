package io.engramdb.it.soak;

import io.engramdb.it.changes.CopyServer;
import io.engramdb.it.changes.Mirror;
import io.engramdb.it.changes.MixedWrites;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a copy of the mixed writes in a real Redis, with one cursor for all rounds. Retention stays
 * off, because it would prevent compaction. A cursor may therefore expire, but only rarely.
 */
final class ChangeReader implements SideLoad {
  static final MixedWrites WRITES = new MixedWrites(List.of(Load.TAG), false);

  private static final Duration REPLY_LIMIT = Duration.ofSeconds(5);
  private static final int ROUNDS_PER_EXPIRY = 10;

  private final Testbed testbed;
  private final Mirror mirror;
  private @Nullable Worker reader;
  private int nextHost;
  private int rounds;
  private int expiries;

  ChangeReader(Testbed testbed, Path directory) throws IOException {
    this.testbed = testbed;
    CopyServer redis = CopyServer.redis(directory.resolve("redis"));
    mirror = new Mirror(WRITES, this::anyHost, redis, redis, 0);
  }

  private RespClient anyHost() throws IOException {
    List<Host> hosts = testbed.hosts();
    nextHost++;
    int port = nextHost / hosts.size() % 2 == 0 ? Host.CLIENT_PORT : Host.ENDPOINT_PORT;
    return hosts.get(nextHost % hosts.size()).connect(port, REPLY_LIMIT);
  }

  /** Reads in the background during a round. */
  @Override
  public void begin(int round) throws IOException {
    rounds = Math.max(0, round);
    if (reader == null) {
      mirror.start("NOW");
    }
    reader = Worker.start("changes", 1, _ -> step());
  }

  private void step() throws IOException {
    try {
      mirror.step();
    } catch (Mirror.ExpiredException e) {
      restart(e);
    }
  }

  private void restart(Mirror.ExpiredException cause) throws IOException {
    if (++expiries > 1 + rounds / ROUNDS_PER_EXPIRY) {
      throw new AssertionError("the change cursor has expired too often", cause);
    }
    mirror.start("SNAPSHOT");
  }

  /** Compares the copy with the cluster after a round's load has ended. */
  @Override
  public void check() throws IOException {
    Objects.requireNonNull(reader).stop();
    try {
      mirror.awaitEqual(testbed::onPrimary);
    } catch (Mirror.ExpiredException e) {
      restart(e);
      check();
    }
  }

  @Override
  public void print() {
    System.out.printf(
        Locale.ROOT, "change events: %s; expired cursors: %d%n", mirror.causes(), expiries);
  }
}
