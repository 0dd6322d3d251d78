package io.engramdb.operator.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.NullMarked;

/** A region of the cluster's group. It has no lag, which would change the resource in each pass. */
@NullMarked
public record RegionStatus(
    String name,
    @JsonPropertyDescription("joining, active, leaving or removing.") String state,
    @JsonPropertyDescription("The link from that region to this one, on its worst shard.")
        String link,
    @JsonPropertyDescription("Why that link is not up.") String reason) {
  // The reasons for which the condition Linked is false.
  public static final String NOT_OBSERVED = "NotObserved";
  public static final String WAITING = "Waiting";
  public static final String CHANGING = "Changing";
  public static final String FAILED = "Failed";
  public static final String LINK_DOWN = "LinkDown";
  public static final String UNLINKED = "Unlinked";
}
