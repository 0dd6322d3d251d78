package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.Goal;
import io.engramdb.node.orchestration.Phase;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.Provisioner;
import io.engramdb.node.orchestration.Provisioner.Condition;
import io.engramdb.node.orchestration.Reconciler;
import java.util.concurrent.TimeUnit;

/**
 * Heals a local cluster, resumes its interrupted operation and applies its autoscaling policy. It
 * holds the directory for one step at a time, so commands can run beside it. One thread at a time.
 */
public final class Supervisor {

  /** After an operation has failed, the supervisor only heals for this long. */
  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final LocalCluster cluster;
  private final ClusterDirectory files;
  private final Progress progress;
  private final Provisioner provisioner;
  private final Reconciler reconciler;
  private final AutoscaleTask autoscaling;
  private long retryAtNanos = System.nanoTime();
  private boolean converged;

  Supervisor(LocalCluster cluster, ClusterDirectory files, Progress progress) {
    this.cluster = cluster;
    this.files = files;
    this.progress = progress;
    autoscaling = new AutoscaleTask(files, progress);
    provisioner = new LocalProvisioner(files, progress);
    reconciler =
        new Reconciler(
            provisioner, new LocalAccess(files), progress, Integer.MAX_VALUE, System::nanoTime);
  }

  /** Executes at most one step. Returns false if the cluster was stopped or deleted. */
  public boolean heal() {
    if (!files.holdsCluster() || files.isStopped()) {
      autoscaling.stop();
      return false;
    }
    boolean mayRetry = System.nanoTime() - retryAtNanos >= 0;
    try (DirectoryLock lock = DirectoryLock.forStep(files.root())) {
      if (lock != null && !files.isStopped()) {
        advance(mayRetry);
      }
    } catch (AdminException e) {
      if (mayRetry) {
        retryAtNanos = System.nanoTime() + RETRY_NANOS;
        progress.message("warning: " + e.getMessage());
      }
    }
    autoscaling.advance();
    return true;
  }

  private void advance(boolean mayResume) {
    Operation operation = files.operation();
    // Resuming another installation's upgrade would undo it.
    boolean ownBuild = operation.build() == null || Launcher.build().equals(operation.build());
    if (mayResume && ownBuild && !operation.equals(Operation.NONE)) {
      new Processes(files, files.read(), progress).requireNoNewerRelease();
      if (reconciler.advance(operation.goal(cluster.settings())).converged()) {
        cluster.completeOperation();
      }
    } else if (!converged || !provisioner.inventory().stream().allMatch(Supervisor::isIntact)) {
      converged = reconciler.advance(Goal.HEAL).converged();
    }
  }

  /** Needs no connection, so an idle supervisor costs the members nothing. */
  private static boolean isIntact(Provisioner.Shard shard) {
    return shard.phase() == Phase.ACTIVE
        && shard.members().stream()
            .allMatch(
                member ->
                    member.phase() == Phase.ACTIVE
                        && !member.is(Condition.STOPPED)
                        && !member.is(Condition.NO_LOG));
  }
}
