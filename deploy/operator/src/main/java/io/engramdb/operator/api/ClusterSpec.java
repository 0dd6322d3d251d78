package io.engramdb.operator.api;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.model.annotation.SpecReplicas;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The desired state. Constructors supply defaults and reject nothing, because one resource that
 * cannot be parsed would stop the watch for all clusters. New fields are omitted while they are
 * unset, so that an earlier operator can read the inventory after a rollback.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
    value = "!has(self.autoscaling) || self.shards <= self.autoscaling.maxShards",
    message = "shards must not exceed autoscaling.maxShards")
public record ClusterSpec(
    @JsonPropertyDescription("The members' image. Default: the operator's.") String image,
    @JsonPropertyDescription("With autoscaling, the minimum.")
        @Default("1")
        @SpecReplicas
        @Min(1)
        @Max(500)
        Integer shards,
    @JsonPropertyDescription("Adds and removes shards with the data and the load.")
        @Nullable Autoscaling autoscaling,
    @JsonPropertyDescription("Replicas per shard. Default: 2.") @Min(0) @Max(8) Integer replicas,
    @JsonPropertyDescription("With no replicas, also omit the log voters.") boolean singleNode,
    @JsonPropertyDescription("Resources of each data node.") Size size,
    @JsonPropertyDescription("Keeps cold values on flash.") @Nullable DataTiering dataTiering,
    @JsonPropertyDescription("Zones to spread over. Default: those of the nodes.")
        List<String> zones,
    Tls tls,
    @JsonPropertyDescription("Encrypts the volumes' data. Can be added, but not removed.")
        @Nullable Encryption encryption,
    @JsonPropertyDescription("Login of the default user. Default: Password.")
        Authentication authentication,
    List<User> users,
    @JsonPropertyDescription("Configuration directives.") Map<String, IntOrString> parameters,
    @JsonPropertyDescription("Daily snapshots and the archived log.") @Nullable Backup backup,
    @JsonPropertyDescription("The first data of a new cluster.") @Nullable Restore restore,
    @JsonPropertyDescription("Links the cluster with others as active-active regions.")
        @Nullable Regions regions,
    Network network,
    @JsonPropertyDescription("A change restarts the members one by one.") PodOptions pod,
    @JsonPropertyDescription("What deleting the resource does. Default: Retain.")
        Deletion deletion) {
  private static final ObjectMapper JSON = new ObjectMapper();

  public ClusterSpec {
    image = requireNonNullElse(image, "");
    shards = requireNonNullElse(shards, 1);
    replicas = requireNonNullElse(replicas, 2);
    size = orDefaults(size, Size.class);
    zones = requireNonNullElse(zones, List.of());
    tls = orDefaults(tls, Tls.class);
    authentication = requireNonNullElse(authentication, Authentication.PASSWORD);
    users = requireNonNullElse(users, List.of());
    parameters = requireNonNullElse(parameters, Map.of());
    network = orDefaults(network, Network.class);
    pod = orDefaults(pod, PodOptions.class);
    deletion = orDefaults(deletion, Deletion.class);
  }

  /** Builds a spec from the fields that a manifest would have. */
  public static ClusterSpec of(Map<String, ?> fields) {
    return JSON.convertValue(fields, ClusterSpec.class);
  }

  /** Returns the spec with exactly this many shards, and no autoscaling. */
  public ClusterSpec withFixedShards(int count) {
    return new ClusterSpec(
        image,
        count,
        null,
        replicas,
        singleNode,
        size,
        dataTiering,
        zones,
        tls,
        encryption,
        authentication,
        users,
        parameters,
        backup,
        restore,
        regions,
        network,
        pod,
        deletion);
  }

  /** Returns the spec to store for a cluster that has this many shards. */
  public ClusterSpec resolveShards(int present) {
    return autoscaling == null
        ? this
        : withFixedShards(Math.clamp(present, shards, autoscaling.maxShards()));
  }

  private static <T> T orDefaults(@Nullable T value, Class<T> type) {
    return value == null ? JSON.convertValue(Map.of(), type) : value;
  }

  /** Resources as Kubernetes quantities. */
  public record Size(
      @JsonPropertyDescription("Request and limit. Default: 2Gi.") String memory,
      @JsonPropertyDescription("Java heap of a node. Default: derived from memory.") String heap,
      @JsonPropertyDescription("Request. Default: 500m.") IntOrString cpu,
      @JsonPropertyDescription("Volume for the log and snapshots. Default: 10Gi.") String storage,
      String storageClass) {
    public Size {
      memory = requireNonNullElse(memory, "2Gi");
      heap = requireNonNullElse(heap, "");
      cpu = requireNonNullElse(cpu, new IntOrString("500m"));
      storage = requireNonNullElse(storage, "10Gi");
      storageClass = requireNonNullElse(storageClass, "");
    }
  }

  /** The flash tier. */
  public record DataTiering(
      @JsonPropertyDescription("Cold values per data node.") @Required String size,
      @JsonPropertyDescription("Class of an ephemeral volume. Default: an emptyDir.")
          String storageClass) {
    public DataTiering {
      storageClass = requireNonNullElse(storageClass, "");
    }
  }

  /** Encryption at rest. */
  public record Encryption(
      @JsonPropertyDescription("A Secret whose entry named key has the data keys, newest first.")
          @Required
          String keySecret) {
    public Encryption {
      keySecret = requireNonNullElse(keySecret, "");
    }
  }

  /** TLS for clients and between members. */
  public record Tls(
      @JsonPropertyDescription("Default: true. Cannot change.") Boolean enabled,
      @JsonPropertyDescription("Your own tls.crt, tls.key and ca.crt. Cannot change.")
          String secret,
      @JsonPropertyDescription("More hosts for the generated certificate.") List<String> extraNames,
      @JsonPropertyDescription("A Secret whose ca.crt is an authority that signs only members.")
          @JsonInclude(JsonInclude.Include.NON_EMPTY)
          String clusterCaSecret) {
    public Tls {
      clusterCaSecret = requireNonNullElse(clusterCaSecret, "");
      enabled = requireNonNullElse(enabled, true);
      secret = requireNonNullElse(secret, "");
      extraNames = requireNonNullElse(extraNames, List.of());
    }
  }

  /** How the default user logs in. EXTERNAL leaves it off until another tool defines it. */
  public enum Authentication {
    @JsonProperty("Password")
    PASSWORD,
    @JsonProperty("None")
    NONE,
    @JsonProperty("External")
    EXTERNAL
  }

  /** An ACL user. */
  public record User(
      @Required String name,
      @JsonPropertyDescription("The Secret with the password.") @Required String secret,
      @JsonPropertyDescription("Its entry. Default: password.") String key,
      @JsonPropertyDescription("ACL rules. Default: all permissions.") String rules) {
    public static final String ALL_PERMISSIONS = "~* &* +@all";

    public User {
      key = requireNonNullElse(key, Names.PASSWORD_KEY);
      rules = requireNonNullElse(rules, ALL_PERMISSIONS);
    }
  }

  /** The backup store and schedule. */
  public record Backup(
      @JsonPropertyDescription("s3://BUCKET/PREFIX or file:/PATH.") @Required String store,
      @JsonPropertyDescription("Time of the daily snapshot. Default: 03:00-04:00 (UTC).")
          String window,
      @JsonPropertyDescription("Default: 7.") @Min(0) @Max(35) Integer retentionDays,
      StoreAccess access) {
    public Backup {
      window = requireNonNullElse(window, "03:00-04:00");
      retentionDays = requireNonNullElse(retentionDays, 7);
      access = orDefaults(access, StoreAccess.class);
    }
  }

  /** The restore source. */
  public record Restore(
      @JsonPropertyDescription("One store, one folder, or several RDB files.") @Required
          List<String> from,
      @JsonPropertyDescription("Replays the log up to an RFC 3339 time, or to newest.") String time,
      @JsonPropertyDescription("Path of a snapshot. Default: the newest.") String snapshot,
      @JsonPropertyDescription("Skips keys of module types instead of failing.")
          boolean skipModules,
      StoreAccess access) {
    public Restore {
      time = requireNonNullElse(time, "");
      snapshot = requireNonNullElse(snapshot, "");
      access = orDefaults(access, StoreAccess.class);
    }
  }

  /** What a pod needs to use a store. */
  public record StoreAccess(
      @JsonPropertyDescription("A Secret with AWS_* environment variables.")
          String credentialsSecret,
      @JsonPropertyDescription("A Secret whose entry named key encrypts the store.")
          String keySecret,
      @JsonPropertyDescription("A ReadWriteMany claim, for a file: store.") String volumeClaim,
      @JsonPropertyDescription("Where that claim is mounted. Default: /backup.") String mountPath) {
    public StoreAccess {
      credentialsSecret = requireNonNullElse(credentialsSecret, "");
      keySecret = requireNonNullElse(keySecret, "");
      volumeClaim = requireNonNullElse(volumeClaim, "");
      mountPath = requireNonNullElse(mountPath, "/backup");
    }
  }

  /** Which clients reach the cluster. */
  public record Network(
      @JsonPropertyDescription("Whether to create a NetworkPolicy. Default: true.") Boolean policy,
      @JsonPropertyDescription("Clients besides the pods with the access label.")
          List<NetworkPolicyPeer> allowFrom,
      @JsonPropertyDescription("ClusterIP (default), NodePort or LoadBalancer.")
          String endpointServiceType,
      Map<String, String> endpointAnnotations,
      @JsonPropertyDescription("Local or Cluster. Default: Local if addresses are restricted.")
          @JsonInclude(JsonInclude.Include.NON_EMPTY)
          String externalTrafficPolicy,
      @JsonPropertyDescription("Clients of a LoadBalancer. Default: the ipBlocks of allowFrom.")
          @JsonInclude(JsonInclude.Include.NON_EMPTY)
          List<String> loadBalancerSourceRanges) {
    public Network {
      externalTrafficPolicy = requireNonNullElse(externalTrafficPolicy, "");
      loadBalancerSourceRanges = requireNonNullElse(loadBalancerSourceRanges, List.of());
      policy = requireNonNullElse(policy, true);
      allowFrom = requireNonNullElse(allowFrom, List.of());
      endpointServiceType = requireNonNullElse(endpointServiceType, "ClusterIP");
      endpointAnnotations = requireNonNullElse(endpointAnnotations, Map.of());
    }
  }

  /** Settings for all pods of the cluster. */
  public record PodOptions(
      Map<String, String> labels,
      Map<String, String> annotations,
      Map<String, String> nodeSelector,
      List<Toleration> tolerations,
      String serviceAccountName,
      String priorityClassName,
      List<String> imagePullSecrets,
      String javaOptions,
      @JsonPropertyDescription("Fixed (10001), or Platform to omit them. Default: the operator's.")
          @JsonInclude(JsonInclude.Include.NON_EMPTY)
          String userIds) {
    public static final String FIXED_IDS = "Fixed";
    public static final String PLATFORM_IDS = "Platform";

    public PodOptions {
      userIds = requireNonNullElse(userIds, "");
      labels = requireNonNullElse(labels, Map.of());
      annotations = requireNonNullElse(annotations, Map.of());
      nodeSelector = requireNonNullElse(nodeSelector, Map.of());
      tolerations = requireNonNullElse(tolerations, List.of());
      serviceAccountName = requireNonNullElse(serviceAccountName, "");
      priorityClassName = requireNonNullElse(priorityClassName, "");
      imagePullSecrets = requireNonNullElse(imagePullSecrets, List.of());
      javaOptions = requireNonNullElse(javaOptions, "");
    }
  }

  /** What happens to the data when the resource is deleted. */
  public record Deletion(Policy volumes, Policy backups) {
    public Deletion {
      volumes = requireNonNullElse(volumes, Policy.RETAIN);
      backups = requireNonNullElse(backups, Policy.RETAIN);
    }
  }

  /** A deletion policy. */
  public enum Policy {
    @JsonProperty("Retain")
    RETAIN,
    @JsonProperty("Delete")
    DELETE
  }
}
