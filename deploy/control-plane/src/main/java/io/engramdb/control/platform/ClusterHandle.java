package io.engramdb.control.platform;

import io.engramdb.control.api.Json;
import io.engramdb.control.model.Cluster;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.Step;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A cluster's driver, with its last observed topology and the progress of its operation. */
public final class ClusterHandle {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterHandle.class);

  /** The reconciler's current step. */
  public record CurrentStep(String description, int percent) {
    static final CurrentStep NONE = new CurrentStep("", 0);
  }

  private final ClusterDriver driver;
  private final DiskEncryption encryption;
  private volatile Topology topology = Topology.UNKNOWN;
  private volatile CurrentStep current = CurrentStep.NONE;

  ClusterHandle(Cluster cluster, Platform platform) {
    driver =
        platform.open(
            cluster,
            new Progress() {
              @Override
              public void message(String line) {
                LOG.info("{} {}", cluster.name(), Json.write(line));
                current = new CurrentStep(line, current.percent());
              }

              @Override
              public void step(Step step, int done, int total) {
                current =
                    new CurrentStep(
                        step.description(),
                        Math.max(current.percent(), 100 * done / Math.max(1, total)));
                message(step.description());
              }
            });
    encryption = new DiskEncryption(cluster, this);
  }

  public DiskEncryption encryption() {
    return encryption;
  }

  public ClusterDriver driver() {
    return driver;
  }

  /** Returns the last observation without blocking. */
  public Topology topology() {
    return topology;
  }

  public synchronized Topology observe() {
    try {
      topology = driver.observe();
      return topology;
    } catch (AdminException e) {
      topology = Topology.UNKNOWN;
      throw e;
    }
  }

  public CurrentStep currentStep() {
    return current;
  }

  public void resetProgress() {
    current = CurrentStep.NONE;
  }

  /** Connects to a member as the management user. */
  public MemberClient connect(Topology.Member member, Duration timeout) {
    return new MemberClient(driver.login().at(member.address(), member.port()), timeout);
  }
}
