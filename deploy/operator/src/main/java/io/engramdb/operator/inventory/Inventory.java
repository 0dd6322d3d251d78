package io.engramdb.operator.inventory;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.Goal;
import io.engramdb.node.orchestration.setup.RandomIds;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.api.Names;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Everything that the operator stores about a cluster.
 *
 * @param owner the UID of the resource that last managed it
 * @param desired the last accepted spec
 */
public record Inventory(
    int format,
    String clusterId,
    Site site,
    String owner,
    Desired desired,
    Set<Operation> unfinished,
    Roster roster,
    Managed managed) {
  /** The entry of the ConfigMap that holds the encoded inventory. */
  public static final String KEY = "inventory.json";

  /** A separate entry, because earlier operators refuse unknown fields in the first. */
  private static final String DEFAULTS_KEY = "defaults.json";

  private static final int FORMAT = 1;

  /** This default has its own entry, because earlier operators refuse unknown fields. */
  private static final String DELAYS_STOP = "delaysStop";

  private static final ObjectMapper JSON = new ObjectMapper();

  /** A change that lasts until the cluster has converged. */
  public enum Operation {
    RESTORE,
    REBALANCE
  }

  /** The users and parameters that the operator has set, and resets when they leave the spec. */
  public record Managed(Set<String> users, Set<String> parameters) {}

  public static Inventory create(Site site, String owner, Desired desired, int firstMember) {
    return new Inventory(
        FORMAT,
        RandomIds.id(),
        site,
        owner,
        desired,
        initialOperations(desired),
        Roster.initial(desired, firstMember),
        new Managed(Set.of(), Set.of()));
  }

  private static Set<Operation> initialOperations(Desired desired) {
    return desired.spec().restore() == null ? Set.of() : Set.of(Operation.RESTORE);
  }

  public static Inventory decode(String text) {
    return decode(Map.of(KEY, text));
  }

  /** Reads the entries of the ConfigMap. */
  public static Inventory decode(Map<String, String> entries) {
    try {
      JsonNode tree = JSON.readTree(entries.getOrDefault(KEY, ""));
      int format = tree.path("format").asInt();
      if (format != FORMAT) {
        throw new AdminException(
            Reason.FAILED_PRECONDITION,
            "the inventory has format " + format + "; this operator reads format " + FORMAT);
      }
      if (entries.containsKey(DEFAULTS_KEY) && tree.path("desired") instanceof ObjectNode desired) {
        desired.set("defaults", JSON.readTree(entries.get(DEFAULTS_KEY)));
        if (desired.path("defaults") instanceof ObjectNode defaults) {
          defaults.put(DELAYS_STOP, Boolean.parseBoolean(entries.get(DELAYS_STOP)));
        }
      }
      return JSON.treeToValue(tree, Inventory.class);
    } catch (JsonProcessingException e) {
      throw new AdminException(Reason.FAILED_PRECONDITION, "the inventory is damaged", e);
    }
  }

  /** Returns the entries of the ConfigMap. */
  public Map<String, String> encode() {
    ObjectNode tree = JSON.valueToTree(this);
    JsonNode delaysStop = tree.withObject("/desired/defaults").remove(DELAYS_STOP);
    JsonNode defaults = tree.withObject("/desired").remove("defaults");
    return Map.of(
        KEY, tree.toString(), DEFAULTS_KEY, defaults.toString(), DELAYS_STOP, delaysStop.asText());
  }

  public ClusterSpec spec() {
    return desired.spec();
  }

  public Names names() {
    return site.names();
  }

  public String tlsSecret() {
    return spec().tls().secret().isEmpty() ? names().tlsSecret() : spec().tls().secret();
  }

  public NodeSize size(MemberEntry member) {
    return member.holdsData() ? roster.shardOf(member).size() : NodeSize.LOG_VOTER;
  }

  public Goal goal() {
    return new Goal(
        true,
        true,
        new Goal.Layout(
            spec().shards(),
            desired.positions(),
            desired.size().heapBytes(),
            desired.capacity(),
            unfinished.contains(Operation.REBALANCE)));
  }

  public Inventory with(Desired next) {
    Set<Operation> operations =
        new TreeSet<>(roster.hasStarted() ? unfinished : initialOperations(next));
    if (!next.spec().shards().equals(spec().shards())) {
      operations.add(Operation.REBALANCE);
    }
    return new Inventory(
        format, clusterId, site, owner, next, operations, roster.replan(next), managed);
  }

  public Inventory with(Roster next) {
    return new Inventory(format, clusterId, site, owner, desired, unfinished, next, managed);
  }

  public Inventory with(Managed next) {
    return new Inventory(format, clusterId, site, owner, desired, unfinished, roster, next);
  }

  public Inventory ownedBy(String uid) {
    return new Inventory(format, clusterId, site, uid, desired, unfinished, roster, managed);
  }

  public Inventory converged() {
    return new Inventory(format, clusterId, site, owner, desired, Set.of(), roster, managed);
  }
}
