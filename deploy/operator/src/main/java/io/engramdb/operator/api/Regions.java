package io.engramdb.operator.api;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Required;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The group of active-active regions to which a cluster belongs. */
@NullMarked
public record Regions(
    @JsonPropertyDescription("The name of this cluster among the members.") @Required String local,
    @JsonPropertyDescription(
            "The same list in every region. The first may hold data, and its operator links them.")
        @Required
        List<Member> members) {

  public Regions {
    local = requireNonNullElse(local, "");
    members = requireNonNullElse(members, List.of());
  }

  /** One region. */
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public record Member(
      @Required String name,
      @JsonPropertyDescription("An EngramCluster of this namespace.") String cluster,
      @JsonPropertyDescription("Where other regions reach it. Default: the cluster's Service.")
          String host,
      @JsonPropertyDescription("The port of that host. Default: 6379.") @Min(1) @Max(65_535)
          Integer port,
      @JsonPropertyDescription("Instead of cluster: a Secret with username, password and ca.crt.")
          String secret,
      @JsonPropertyDescription("Removed hands its writes over; Dead does not. Default: Active.")
          State state) {
    public Member {
      name = requireNonNullElse(name, "");
      cluster = requireNonNullElse(cluster, "");
      host = requireNonNullElse(host, "");
      port = requireNonNullElse(port, Ports.CLIENT);
      secret = requireNonNullElse(secret, "");
      state = requireNonNullElse(state, State.ACTIVE);
    }

    public static Member ofCluster(String name, String cluster, State state) {
      return new Member(name, cluster, "", Ports.CLIENT, "", state);
    }
  }

  /** Whether a region is to be in the group. */
  public enum State {
    @JsonProperty("Active")
    ACTIVE,
    @JsonProperty("Removed")
    REMOVED,
    @JsonProperty("Dead")
    DEAD
  }

  public Optional<Member> member(String name) {
    return members.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  public List<String> names(State state) {
    return members.stream().filter(each -> each.state() == state).map(Member::name).toList();
  }

  /** The regions that are to be linked. A single one is an ordinary cluster. */
  public List<String> group() {
    List<String> active = names(State.ACTIVE);
    return active.size() < 2 ? List.of() : active;
  }

  /** The region whose operator changes the group; empty if all are dead. */
  public String coordinator() {
    return names(State.ACTIVE).stream()
        .findFirst()
        .or(() -> names(State.REMOVED).stream().findFirst())
        .orElse("");
  }

  public boolean coordinates() {
    return coordinator().equals(local);
  }
}
