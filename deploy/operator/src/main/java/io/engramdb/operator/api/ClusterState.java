package io.engramdb.operator.api;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.model.annotation.LabelSelector;
import io.fabric8.kubernetes.model.annotation.StatusReplicas;
import java.util.List;
import java.util.Optional;

/** The resource's status. It is only a report: the operator bases no decision on it. */
public record ClusterState(
    long observedGeneration,
    String clusterId,
    @StatusReplicas int shards,
    @JsonPropertyDescription("One pod of each shard, while a HorizontalPodAutoscaler needs it.")
        @LabelSelector
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        String selector,
    int zoneFailuresTolerated,
    String endpoint,
    List<Condition> conditions,
    List<Member> members,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<RegionStatus> regions) {
  public static final String ACCEPTED = "Accepted";
  public static final String AVAILABLE = "Available";
  public static final String PROGRESSING = "Progressing";
  public static final String DEGRADED = "Degraded";
  public static final String READY = "Ready";
  public static final String LINKED = "Linked";

  /** The reason of a cluster that would be ready if it had joined its regions. */
  public static final String JOINING = "Joining";

  public ClusterState {
    selector = requireNonNullElse(selector, "");
    conditions = requireNonNullElse(conditions, List.of());
    members = requireNonNullElse(members, List.of());
    regions = requireNonNullElse(regions, List.of());
  }

  /** A member and its pod. */
  public record Member(
      String name,
      String shard,
      String pod,
      String volumeClaim,
      String host,
      String zone,
      @JsonPropertyDescription("primary, replica or log-voter.") String role,
      boolean up,
      String image,
      @JsonPropertyDescription("Changes whenever the container restarts.") long process) {}

  public Optional<Condition> condition(String type) {
    return conditions.stream().filter(each -> type.equals(each.getType())).findFirst();
  }
}
