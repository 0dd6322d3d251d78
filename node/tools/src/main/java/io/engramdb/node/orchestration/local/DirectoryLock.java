package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.Advice;
import io.engramdb.node.orchestration.Poll;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Exclusive use of a cluster directory, until it is closed or the process ends. A command takes two
 * locks and a supervisor only the second. So a command fails at once if another one runs, but waits
 * for a supervisor's step.
 */
public final class DirectoryLock implements AutoCloseable {

  static final String COMMAND_FILE = ".lock";
  static final String STEP_FILE = ".lock-step";
  private static final String AUTOSCALING_FILE = ".lock-autoscale";
  private static final Duration STEP_WAIT = Duration.ofMinutes(2);

  /** Closing any channel to a file releases this process's lock on it, so none is opened twice. */
  private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

  private final Map<Path, FileChannel> channels = new HashMap<>();

  private DirectoryLock() {}

  public static DirectoryLock forCommand(Path root) {
    return acquire(root, true);
  }

  /** A cluster that does not exist yet has no supervisor, and needs no second lock file. */
  static DirectoryLock forCreation(Path root) {
    return acquire(root, false);
  }

  private static DirectoryLock acquire(Path root, boolean awaitStep) {
    DirectoryLock lock = new DirectoryLock();
    try {
      if (!lock.tryLock(root, COMMAND_FILE)
          || (awaitStep && !Poll.until(STEP_WAIT, () -> lock.tryLock(root, STEP_FILE)))) {
        throw new AdminException(
            Reason.BUSY, Advice.LOCK_HOLDER.text() + " " + root + "; wait until it ends");
      }
      return lock;
    } catch (AdminException e) {
      lock.close();
      throw e;
    }
  }

  /** Returns null if the directory is in use. */
  static @Nullable DirectoryLock forStep(Path root) {
    DirectoryLock lock = new DirectoryLock();
    return lock.tryLock(root, STEP_FILE) ? lock : null;
  }

  /** Excludes only other autoscalers. Returns null if there is one. */
  static @Nullable DirectoryLock forAutoscaling(Path root) {
    DirectoryLock lock = new DirectoryLock();
    return lock.tryLock(root, AUTOSCALING_FILE) ? lock : null;
  }

  private boolean tryLock(Path root, String name) {
    try {
      Path file = root.toRealPath().resolve(name);
      if (!OPEN.add(file)) {
        return false;
      }
      boolean locked = false;
      try {
        FileChannel channel =
            FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        channels.put(file, channel);
        locked = channel.tryLock() != null;
        return locked;
      } finally {
        if (!locked) {
          release(file);
        }
      }
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "cannot lock " + root, e);
    }
  }

  private void release(Path file) {
    try {
      FileChannel channel = channels.remove(file);
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "cannot unlock " + file, e);
    } finally {
      OPEN.remove(file);
    }
  }

  @Override
  public void close() {
    List.copyOf(channels.keySet()).forEach(this::release);
  }
}
