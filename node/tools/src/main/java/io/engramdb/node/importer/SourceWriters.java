package io.engramdb.node.importer;

import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.RespClient.ErrorReply;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Stops the source's writers for a cut-over: with CLIENT PAUSE on every primary, or else through
 * the user. A pause ends by itself if the import dies. One thread; any may call {@link #release}.
 */
final class SourceWriters {
  private final Servers source;
  private final Duration pause;
  private final ImportProgress progress;
  private final Import.Prompt prompt;

  /** A lost connection may mean a restarted server, which has forgotten the pause. */
  private final List<Connection> connections = new ArrayList<>();

  private final List<ServerAddress> paused = new CopyOnWriteArrayList<>();
  private boolean renews;
  private boolean askedUser;
  private boolean stopping;
  private long stoppedNs;

  /** Taken before the request, so that the source's pause ends no earlier than assumed. */
  private long pausedNs;

  SourceWriters(Servers source, Duration pause, ImportProgress progress, Import.Prompt prompt) {
    this.source = source;
    this.pause = pause;
    this.progress = progress;
    this.prompt = prompt;
  }

  /**
   * Returns true if the writers are paused, and false if the user was asked to stop them.
   *
   * @param renewing whether the pause is extended for as long as the import runs
   */
  boolean stop(SourceAndTarget sides, boolean renewing) throws IOException {
    renews = renewing;
    stopping = true;
    stoppedNs = System.nanoTime();
    pausedNs = stoppedNs;
    for (ServerAddress primary : sides.sourceTopology().primaries()) {
      connections.add(source.connect(primary));
      paused.add(primary);
      if (connections.getLast().offer(pauseCommand()) instanceof ErrorReply refused) {
        paused.remove(primary);
        reset();
        stopping = true;
        askedUser = true;
        progress.say("the source can't pause its writers: " + refused.getMessage());
        prompt.askToStopWriters();
        return false;
      }
    }
    progress.say(
        "writes of the source are paused "
            + (renews ? "until all keys are compared, and then " : "")
            + "for "
            + pause.toSeconds()
            + " s");
    return true;
  }

  /** Extends a pause for as long as the import runs, unless half of it is over already. */
  void renewFromNow() throws IOException {
    check();
    renews = true;
  }

  private Object[] pauseCommand() {
    return new Object[] {"CLIENT", "PAUSE", pause.toMillis(), "WRITE"};
  }

  /** False while the user has yet to confirm that the writers are stopped. */
  boolean isConfirmed() {
    return !askedUser || prompt.isAnswered();
  }

  /** Notes that the writers, which the user is to stop, have not stopped before now. */
  void stillRunning() {
    stoppedNs = System.nanoTime();
  }

  long stoppedMs() {
    return stopping ? Duration.ofNanos(System.nanoTime() - stoppedNs).toMillis() : 0;
  }

  /** Renews the pause in time. Without renewals, half of it belongs to whoever switches clients. */
  void check() throws IOException {
    if (connections.isEmpty()) {
      return;
    }
    long elapsedNs = System.nanoTime() - pausedNs;
    if (renews && elapsedNs > pause.toNanos() / 4) {
      confirm();
    } else if (!renews && elapsedNs > pause.toNanos() / 2) {
      throw new ImportException("the target did not catch up in half of the pause; it is over");
    }
  }

  /** Throws unless a pause has held without a gap. A renewed pause then has its whole length. */
  void confirm() throws IOException {
    long nowNs = System.nanoTime();
    for (Connection connection : connections) {
      if (renews) {
        connection.ask(pauseCommand());
      } else {
        connection.offer("PING");
      }
    }
    if (!renews) {
      check();
    } else if (!connections.isEmpty() && System.nanoTime() - pausedNs > pause.toNanos()) {
      throw new ImportException("the pause ended before it was renewed; raise --pause-seconds");
    } else {
      pausedNs = nowNs;
    }
  }

  /** Ends a failed attempt. */
  void reset() {
    release();
    connections.forEach(Connection::close);
    connections.clear();
    askedUser = false;
    stopping = false;
  }

  /** Lets paused writers go on. */
  synchronized void release() {
    for (ServerAddress primary : paused) {
      try (Connection connection = source.connect(primary)) {
        connection.ask("CLIENT", "UNPAUSE");
      } catch (IOException e) {
        progress.say("the source can't be told to go on: its pause ends by itself");
      }
    }
    paused.clear();
  }
}
