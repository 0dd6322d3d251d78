package io.engramdb.control.model;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** An accepted request on a cluster. Running it again after a crash gives the same result. */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "Kind")
@JsonSubTypes({
  @JsonSubTypes.Type(Operation.Create.class),
  @JsonSubTypes.Type(Operation.Adopt.class),
  @JsonSubTypes.Type(Operation.Reshape.class),
  @JsonSubTypes.Type(Operation.Failover.class),
  @JsonSubTypes.Type(Operation.Upgrade.class),
  @JsonSubTypes.Type(Operation.Delete.class)
})
public sealed interface Operation {
  Instant startTime();

  /** Creates the cluster, empty unless there is a source. */
  record Create(Instant startTime, @Nullable RestoreSource source) implements Operation {}

  /** Takes over a cluster, and starts it if it is stopped. */
  record Adopt(Instant startTime) implements Operation {}

  /**
   * Converges on the cluster's shape, or returns to the previous one if it is refused.
   *
   * @param running what the nodes have, if they have never reached the previous shape
   * @param restart whether members restart although their stored settings do not change
   */
  record Reshape(
      Instant startTime, Cluster.Shape previous, Cluster.@Nullable Shape running, boolean restart)
      implements Operation {
    public Cluster.Shape inForce() {
      return running == null ? previous : running;
    }
  }

  /** Has no effect once the shard has another primary, so that a repetition does not fail back. */
  record Failover(Instant startTime, String primary) implements Operation {}

  /** Applies a service update. */
  record Upgrade(Instant startTime, String serviceUpdate) implements Operation {}

  /** Deletes the cluster, but only once its final snapshot, if any, is available. */
  record Delete(Instant startTime, @Nullable String finalSnapshot) implements Operation {}
}
