package io.engramdb.control.platform.kubernetes;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.SubnetGroup;
import io.engramdb.control.store.Table;
import io.engramdb.node.base.MemorySizing;
import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.inventory.Defaults;
import io.engramdb.operator.inventory.Desired;
import io.engramdb.operator.inventory.NodeSize;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.restore.RestoreTarget;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Translates between a cluster of the API and the spec of its resource. */
record ClusterSpecs(
    KubernetesSettings settings, Table<SubnetGroup> subnetGroups, PodStores stores) {
  /** It is part of the spec, so the operator's inventory keeps it as long as the volumes. */
  private static final String ID_ANNOTATION = "engramdb.io/control-plane-cluster";

  private static final ObjectMapper JSON = new ObjectMapper();

  /** The log and several snapshots, in multiples of a shard's data. */
  private static final int STORAGE_FACTOR = 7;

  static ObjectNode noFields() {
    return JSON.createObjectNode();
  }

  static boolean wasCreatedFor(Cluster cluster, ClusterSpec spec) {
    return cluster.id().equals(spec.pod().annotations().get(ID_ANNOTATION));
  }

  /** Admits no client: the control plane defines the users and the allow list afterwards. */
  ClusterSpec initial(Cluster cluster, @Nullable RestoreRequest seed) {
    ClusterSpec template = settings.template().spec();
    ObjectNode spec = JSON.valueToTree(template);
    spec.put("image", settings.image()).put("authentication", "External");
    spec.withObject("/tls").put("enabled", cluster.site().tls());
    spec.withObject("/pod/annotations").put(ID_ANNOTATION, cluster.id());
    writeLayout(spec, template, cluster);
    writeSize(spec, template, cluster.shape(), true);
    if (cluster.site().dataKeyFile() != null) {
      encrypted(spec);
    }
    if (seed != null) {
      writeRestore(spec.putObject("restore"), seed);
    }
    return JSON.convertValue(spec, ClusterSpec.class);
  }

  /** Makes the Secret of the cluster's backup key its data key too. */
  ObjectNode encrypted(ObjectNode spec) {
    spec.putObject("encryption").put("keySecret", stores.secretName(PodStores.Use.BACKUP));
    return spec;
  }

  /** Returns the merge patch that gives a spec the cluster's shape. */
  ObjectNode changes(ClusterSpec current, Defaults defaults, Cluster cluster) {
    return writeChanges(noFields(), current, defaults, cluster);
  }

  ClusterSpec updated(ClusterSpec current, Defaults defaults, Cluster cluster) {
    return JSON.convertValue(
        writeChanges(JSON.valueToTree(current), current, defaults, cluster), ClusterSpec.class);
  }

  /** Returns the merge patch that takes any {@link #changes} back. */
  static ObjectNode rollback(ClusterSpec current, ClusterSpec accepted) {
    ObjectNode fields = JSON.valueToTree(accepted);
    ObjectNode patch = noFields();
    List.of("shards", "replicas", "singleNode", "zones", "size", "dataTiering", "backup")
        .forEach(name -> patch.set(name, fields.get(name)));
    return current.autoscaling() == null ? patch : patch.without("shards");
  }

  /** Leaves an equivalent size as it is written, because a changed one restarts every member. */
  private ObjectNode writeChanges(
      ObjectNode spec, ClusterSpec current, Defaults defaults, Cluster cluster) {
    writeLayout(spec, current, cluster);
    NodeSize size = size(current, defaults);
    Cluster.Shape shape = cluster.shape();
    if (size.heapBytes() != shape.heapBytes() || size.flashBytes() != shape.flashBytes()) {
      writeSize(spec, current, shape, defaults.denseHeap());
    }
    return spec;
  }

  private void writeLayout(ObjectNode spec, ClusterSpec current, Cluster cluster) {
    Cluster.Shape shape = cluster.shape();
    // With the operator's autoscaling, the field is the user's minimum.
    if (current.autoscaling() == null) {
      spec.put("shards", shape.shards());
    }
    spec.put("replicas", shape.replicas()).put("singleNode", shape.singleNode());
    String group = cluster.site().subnetGroup();
    if (group != null && !group.equals(SubnetGroup.DEFAULT.name())) {
      ArrayNode zones = spec.putArray("zones");
      subnetGroups.get(group).zones().forEach(zones::add);
    }
    if (addsBackup(current, shape)) {
      StoreUrl store = StoreUrl.parse(cluster.site().backupStore());
      spec.putObject("backup")
          .put("store", PodStores.url(store))
          .set("access", stores.access(store, PodStores.Use.BACKUP));
    }
    if (current.backup() != null || shape.retentionDays() > 0) {
      spec.withObject("/backup")
          .put("window", shape.snapshotWindow())
          .put("retentionDays", shape.retentionDays());
    }
  }

  static boolean addsBackup(ClusterSpec current, Cluster.Shape shape) {
    return current.backup() == null && shape.retentionDays() > 0;
  }

  private void writeSize(ObjectNode spec, ClusterSpec current, Cluster.Shape shape, boolean dense) {
    long heap = shape.heapBytes();
    long data = MemorySizing.maxMemoryBytes(heap, shape.isTiered());
    long storage = STORAGE_FACTOR * (data + shape.flashBytes());
    long memory = NodeSize.memoryFor(heap, dense && !shape.isTiered() && !choosesPool(current));
    String minimum = settings.template().spec().size().storage();
    spec.withObject("/size")
        .put("heap", quantity(heap))
        .put("memory", Math.ceilDiv(memory, 1 << 20) + "Mi")
        .put(
            "storage",
            storage > new Quantity(minimum).getNumericalAmount().longValue()
                ? Math.ceilDiv(storage, 1 << 30) + "Gi"
                : minimum);
    if (shape.isTiered()) {
      ClusterSpec.DataTiering tiering = current.dataTiering();
      spec.putObject("dataTiering")
          .put("size", quantity(shape.flashBytes()))
          .put(
              "storageClass",
              tiering == null ? settings.template().flashStorageClass() : tiering.storageClass());
    } else {
      spec.putNull("dataTiering");
    }
  }

  private static boolean choosesPool(ClusterSpec spec) {
    return spec.parameters().containsKey(MemorySizing.POOL_DIRECTIVE);
  }

  private static String quantity(long bytes) {
    return bytes % (1 << 20) == 0 ? (bytes >> 20) + "Mi" : Long.toString(bytes);
  }

  private void writeRestore(ObjectNode restore, RestoreRequest seed) {
    ArrayNode from = restore.putArray("from");
    seed.urls().forEach(url -> from.add(PodStores.url(url)));
    restore.set("access", stores.access(seed.urls().getFirst(), PodStores.Use.RESTORE));
    if (seed.target() != null) {
      restore.put(
          "time",
          seed.target() instanceof RestoreTarget.Time time
              ? Instant.ofEpochMilli(time.ms()).toString()
              : "newest");
    }
  }

  /** Takes from the known shape what the spec does not record. */
  static Cluster.Shape shape(ClusterSpec spec, Defaults defaults, Cluster.@Nullable Shape known) {
    NodeSize size = size(spec, defaults);
    ClusterSpec.Backup backup = spec.backup();
    String window = known == null ? Cluster.Shape.DEFAULT_WINDOW : known.snapshotWindow();
    return new Cluster.Shape(
        known != null && known.heapBytes() == size.heapBytes()
            ? known.nodeType()
            : Cluster.Shape.CUSTOM_TYPE + (size.heapBytes() >> 20) + "m",
        size.heapBytes(),
        size.flashBytes(),
        spec.shards(),
        spec.replicas(),
        spec.singleNode(),
        backup == null ? window : backup.window(),
        backup == null ? 0 : backup.retentionDays());
  }

  private static NodeSize size(ClusterSpec spec, Defaults defaults) {
    return new Desired(spec, spec.image(), spec.zones(), defaults).size();
  }
}
