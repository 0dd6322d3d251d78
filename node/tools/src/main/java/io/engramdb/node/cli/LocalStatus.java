package io.engramdb.node.cli;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.ClusterStatus;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.autoscale.ScalingEvent;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.LocalAutoscaling;
import io.engramdb.node.orchestration.local.LocalCluster;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The output of {@code engram status} for a local cluster.
 *
 * @param autoscaling null while it is off
 */
@NullMarked
record LocalStatus(
    @JsonUnwrapped ClusterStatus cluster,
    @JsonInclude(JsonInclude.Include.NON_NULL) LocalAutoscaling.@Nullable Status autoscaling) {

  private static final int SHOWN_EVENTS = 3;

  /** A damaged policy does not hide the state of the members. */
  static LocalStatus of(ClusterDirectory files, Progress progress) {
    ClusterStatus cluster = new LocalCluster(files.root(), progress).status();
    try {
      return new LocalStatus(cluster, new LocalAutoscaling(files).status());
    } catch (AdminException e) {
      progress.message("warning: autoscaling: " + e.getMessage());
      return new LocalStatus(cluster, null);
    }
  }

  String text() {
    if (autoscaling == null) {
      return StatusText.render(cluster);
    }
    StringBuilder text = new StringBuilder("\nAutoscaling: " + autoscaling.policy().describe());
    if (!autoscaling.supervised()) {
      text.append("; inactive until engram up --supervise runs");
    }
    List<ScalingEvent> events = autoscaling.events();
    for (ScalingEvent event :
        events.subList(Math.max(0, events.size() - SHOWN_EVENTS), events.size())) {
      text.append("\n  ").append(Instant.ofEpochSecond(event.timeMs() / 1000));
      text.append(' ').append(event.message());
    }
    return StatusText.render(cluster, text.toString());
  }
}
