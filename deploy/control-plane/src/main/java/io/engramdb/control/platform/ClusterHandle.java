package io.engramdb.control.platform;

import io.engramdb.control.api.Json;
import io.engramdb.control.model.Cluster;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A cluster's driver, with its last observed topology and the progress of its operation. */
public final class ClusterHandle {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterHandle.class);

  private final String clusterName;
  private final ClusterDriver driver;
  private final DiskEncryption encryption;
  private final NodeNaming names;
  private final CallerText callerText;
  private final RestartTracker restarts = new RestartTracker();
  private long observations;
  private long published;
  private volatile @Nullable String policyFailure;
  private volatile Cluster.@Nullable Shape outgoingShape;
  private volatile Topology topology = Topology.UNKNOWN;
  private volatile OperationSteps steps = OperationSteps.NONE;

  ClusterHandle(Cluster cluster, Platform platform, NodeNaming names, CallerText callerText) {
    this.clusterName = cluster.name();
    this.names = names;
    this.callerText = callerText;
    driver =
        platform.open(
            cluster,
            new Progress() {
              @Override
              public void message(String line) {
                log(line);
                steps = steps.after(line);
              }

              @Override
              public void step(Step step, int done, int total) {
                begin(step.description(), 100 * done / Math.max(1, total));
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

  public Topology observe() {
    Topology observed;
    long number;
    synchronized (this) {
      number = ++observations;
      try {
        observed = restarts.track(topology.next(driver::observe));
      } catch (AdminException e) {
        publish(number, new Topology(Instant.EPOCH, List.of(), Outage.of(e)));
        throw e;
      }
    }
    // Outside the monitor, because requests hold the store while they wait for it.
    names.learn(observed);
    publish(number, observed);
    return observed;
  }

  private synchronized void publish(long number, Topology observed) {
    if (number > published) {
      published = number;
      topology = observed;
    }
  }

  public NodeNaming names() {
    return names;
  }

  /** Words a message of the reconciler or a node for callers of the API. */
  public String explain(String message) {
    return names.translate(callerText.rewrite(message));
  }

  /** Returns why the last attempt to apply the policy failed. */
  public @Nullable String policyFailure() {
    return policyFailure;
  }

  public void setPolicyFailure(@Nullable String message) {
    policyFailure = message;
  }

  /** Returns the shape from which another tool is still moving the cluster. */
  public Cluster.@Nullable Shape outgoingShape() {
    return outgoingShape;
  }

  public void setOutgoingShape(Cluster.@Nullable Shape shape) {
    outgoingShape = shape;
  }

  public OperationSteps steps() {
    return steps;
  }

  public void reportStep(String description) {
    begin(description, 0);
  }

  private void begin(String description, int percent) {
    log(description);
    steps = steps.begin(description, percent);
  }

  private void log(String line) {
    LOG.info("{} {}", clusterName, Json.write(line));
  }

  public void resetProgress() {
    steps = OperationSteps.NONE;
  }

  /** Connects to a member as the management user. */
  public MemberClient connect(Topology.Member member, Duration timeout) {
    return new MemberClient(driver.login().at(member.address(), member.port()), timeout);
  }
}
