package io.engramdb.operator.controller;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.ClusterAccess;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.inventory.Defaults;
import io.engramdb.operator.inventory.Desired;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.inventory.MemberEntry;
import io.engramdb.operator.inventory.RegionsCheck;
import io.engramdb.operator.inventory.Site;
import io.engramdb.operator.inventory.SpecCheck;
import io.engramdb.operator.manifest.MemberObjects;
import io.engramdb.operator.manifest.NetworkObjects;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks a spec and stores it as the desired state. After a refusal, the previous one stays in
 * force.
 */
final class SpecAdmission {
  /** A capacity check scans all keys, so a refused spec is not checked in every pass. */
  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record Refusal(ClusterSpec spec, Finding finding, long atNanos) {}

  private final ClusterObjects objects;
  private final OperatorSettings settings;
  private final InventoryStore store;
  private final Workloads workloads;
  private final ClusterAccess access;
  private final RegionMembership regions;
  private @Nullable Refusal refusal;

  SpecAdmission(
      ClusterObjects objects,
      OperatorSettings settings,
      InventoryStore store,
      Workloads workloads,
      ClusterAccess access,
      RegionMembership regions) {
    this.objects = objects;
    this.settings = settings;
    this.store = store;
    this.workloads = workloads;
    this.access = access;
    this.regions = regions;
  }

  /** Returns why the spec is not accepted. */
  Optional<Finding> admit(ClusterSpec spec) {
    if (refusal != null
        && refusal.spec.equals(spec)
        && System.nanoTime() - refusal.atNanos < RETRY_NANOS) {
      return Optional.of(refusal.finding);
    }
    try {
      accept(spec);
      return Optional.empty();
    } catch (AdminException | KubernetesClientException e) {
      Finding finding = new Finding(isRefusal(e) ? "Invalid" : "Deferred", Problems.describe(e));
      refusal = isRefusal(e) ? new Refusal(spec, finding, System.nanoTime()) : null;
      return Optional.of(finding);
    }
  }

  private static boolean isRefusal(RuntimeException failure) {
    return switch (failure) {
      case AdminException e ->
          e.reason() == Reason.INVALID_ARGUMENT || e.reason() == Reason.FAILED_PRECONDITION;
      case KubernetesClientException e ->
          e.getStatus() != null && "Invalid".equals(e.getStatus().getReason());
      default -> false;
    };
  }

  /** Checks and stores the autoscaler's number of shards, as for a changed spec. */
  void scale(int shards) {
    Desired old = store.get().desired();
    change(
        store.get(),
        new Desired(old.spec().withFixedShards(shards), old.image(), old.zones(), old.defaults()));
  }

  private void accept(ClusterSpec requested) {
    // A resource that is created again continues with the volumes of its predecessor, if any.
    boolean continues =
        store.exists() && (store.get().owner().equals(objects.uid()) || workloads.hasVolumes());
    if (continues) {
      store.put(store.get().ownedBy(objects.uid()));
    }
    SpecCheck.values(requested);
    boolean started = continues && store.get().roster().hasStarted();
    ClusterSpec spec = requested.resolveShards((started ? store.get().spec() : requested).shards());
    RegionsCheck.values(spec, objects.names().cluster());
    String image = spec.image().isEmpty() ? settings.image() : spec.image();
    Zones available = new Zones(objects.client(), spec.pod());
    Defaults defaults = defaults(spec, image, available, continues);
    Desired desired =
        new Desired(spec, image, zones(spec, defaults, available, continues), defaults);
    if (!continues || !desired.equals(store.get().desired())) {
      new Secrets(objects).checkMounted(spec);
    }
    if (!continues) {
      create(desired);
    } else if (!desired.equals(store.get().desired())) {
      change(store.get(), desired);
    }
  }

  private Defaults defaults(ClusterSpec spec, String image, Zones available, boolean continues) {
    DefaultsChoice choice = new DefaultsChoice(settings, spec, available::eligibleNodes);
    if (continues && store.get().roster().hasStarted()) {
      return choice.forRunningCluster(store.get().desired(), image, workloads.machines());
    }
    // Other defaults would start the creation over, which a change of the nodes is not worth.
    boolean unchanged =
        continues
            && spec.equals(store.get().spec())
            && image.equals(store.get().desired().image())
            && settings.platformUserIds() == store.get().desired().defaults().platformUserIds();
    return unchanged ? store.get().desired().defaults() : choice.forNewCluster();
  }

  /** Discovered zones are kept, so that members do not move when nodes come and go. */
  private List<String> zones(
      ClusterSpec spec, Defaults defaults, Zones available, boolean continues) {
    if (!spec.zones().isEmpty()) {
      return spec.zones();
    }
    return continues
            && (store.get().roster().hasStarted() || store.get().spec().equals(spec))
            && store.get().spec().zones().isEmpty()
        ? store.get().desired().zones()
        : available.discover(defaults.architecture());
  }

  private void create(Desired desired) {
    if (workloads.hasVolumes()) {
      throw new AdminException(
          Reason.NOT_FOUND,
          "the cluster has volumes, but ConfigMap "
              + objects.names().inventory()
              + " is missing; restore it");
    }
    Site site = new Site(objects.names().cluster(), objects.namespace(), settings.domain());
    Inventory inventory =
        Inventory.create(
            site, objects.uid(), desired, store.exists() ? store.get().roster().nextMember() : 1);
    dryRun(inventory);
    store.put(inventory);
  }

  private void change(Inventory before, Desired desired) {
    Inventory after = before.with(desired);
    if (before.roster().hasStarted()) {
      SpecCheck.change(before.spec(), desired.spec());
      if (before.spec().encryption() != null
          && desired.spec().encryption() == null
          && mayHaveEncryptedData(before)) {
        throw new AdminException(
            Reason.INVALID_ARGUMENT, "encryption cannot be removed: the volumes need their key");
      }
      regions.requireNoneDropped(before.spec().regions(), desired.spec().regions());
      after = new Resizing(workloads, access).plan(before, after);
    }
    dryRun(after);
    before.roster().unprepared().forEach(member -> workloads.delete(before, member));
    store.put(after);
  }

  /** A key with which no data node came up, as with an image that is too old, can be taken back. */
  private boolean mayHaveEncryptedData(Inventory inventory) {
    return workloads.all(inventory).stream()
        .filter(each -> each.member().holdsData())
        .anyMatch(Workload::mayHaveEncryptedData);
  }

  /** Lets the API server validate the fields that are passed on to it. */
  private void dryRun(Inventory inventory) {
    new NetworkObjects(inventory, settings.namespace()).all().forEach(objects::check);
    inventory.roster().members().stream()
        .filter(MemberEntry::holdsData)
        .limit(1)
        .forEach(
            member -> objects.check(new MemberObjects(inventory).statefulSet(member.asPrepared())));
  }
}
