package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.autoscale.Autoscaler;
import io.engramdb.node.orchestration.autoscale.ScalingEvent;
import io.engramdb.node.orchestration.autoscale.ScalingPolicy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Applies a cluster's stored policy for its supervisor. The autoscaler runs on another thread, so
 * that its measurements delay no repair. Of several supervisors, the one with the lock does this.
 */
final class AutoscaleTask {

  private record Active(DirectoryLock lock, Autoscaler autoscaler) {}

  private final ClusterDirectory files;
  private final LocalAutoscaling stored;
  private final LocalScalingTarget target;
  private final Progress progress;
  private CompletableFuture<?> poll = CompletableFuture.completedFuture(null);
  private @Nullable Active active;
  private @Nullable ScalingPolicy announced;
  private String warning = "";

  AutoscaleTask(ClusterDirectory files, Progress progress) {
    this.files = files;
    this.progress = progress;
    stored = new LocalAutoscaling(files);
    target = new LocalScalingTarget(files, progress);
  }

  /** Starts a poll unless one runs. Without a policy, it only looks for the file. */
  void advance() {
    if (!poll.isDone()) {
      return;
    }
    CompletableFuture<?> last = poll;
    poll = CompletableFuture.completedFuture(null);
    try {
      last.join();
      follow(stored.policy().orElse(null));
    } catch (AdminException e) {
      warn(String.valueOf(e.getMessage()));
    } catch (CompletionException e) {
      // Not even a fault of the autoscaler may end the repairs.
      stop();
      warn(e.getCause() instanceof AdminException known ? known.getMessage() : e.getMessage());
    }
  }

  private void follow(@Nullable ScalingPolicy policy) {
    if (policy == null) {
      stop();
      if (announced != null) {
        progress.message("autoscaling: off");
      }
      announced = null;
      return;
    }
    Active current = active != null ? active : start();
    if (current == null) {
      return;
    }
    if (!policy.equals(announced)) {
      announced = policy;
      warning = "";
      progress.message("autoscaling: " + policy.describe());
    }
    poll =
        CompletableFuture.runAsync(
            () -> poll(current.autoscaler, policy), task -> Thread.ofVirtual().start(task));
  }

  private @Nullable Active start() {
    DirectoryLock lock = DirectoryLock.forAutoscaling(files.root());
    if (lock != null) {
      active = new Active(lock, new Autoscaler(target));
    }
    return active;
  }

  private void poll(Autoscaler autoscaler, ScalingPolicy policy) {
    autoscaler
        .poll(policy)
        .ifPresent(
            event -> {
              progress.message("autoscaling: " + event.message());
              stored.record(event);
              if (event.kind() != ScalingEvent.Kind.HOLD) {
                target.announce();
              }
            });
  }

  private void warn(@Nullable String problem) {
    String text = "warning: autoscaling: " + problem;
    if (!text.equals(warning)) {
      warning = text;
      progress.message(text);
    }
  }

  void stop() {
    if (active != null) {
      active.lock.close();
      active = null;
    }
  }
}
