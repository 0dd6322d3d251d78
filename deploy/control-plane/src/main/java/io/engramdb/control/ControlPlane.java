package io.engramdb.control;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.UnsupportedActions;
import io.engramdb.control.audit.AuditLog;
import io.engramdb.control.audit.RefusedCallers;
import io.engramdb.control.auth.AccessKeyActions;
import io.engramdb.control.auth.AccessKeys;
import io.engramdb.control.auth.CredentialsFile;
import io.engramdb.control.autoscaling.AutoscalingActions;
import io.engramdb.control.cluster.ClusterChanges;
import io.engramdb.control.cluster.ClusterCreation;
import io.engramdb.control.cluster.ClusterLocator;
import io.engramdb.control.cluster.ClusterQueries;
import io.engramdb.control.cluster.ClusterValidator;
import io.engramdb.control.cluster.ClusterViews;
import io.engramdb.control.cluster.NodeTypes;
import io.engramdb.control.cluster.RegionalOperations;
import io.engramdb.control.cluster.ShardChanges;
import io.engramdb.control.diagnosis.DiagnosisActions;
import io.engramdb.control.event.Events;
import io.engramdb.control.event.Outbox;
import io.engramdb.control.event.Topics;
import io.engramdb.control.history.History;
import io.engramdb.control.lifecycle.ClusterJobs;
import io.engramdb.control.maintenance.ServiceUpdates;
import io.engramdb.control.model.Resources;
import io.engramdb.control.multiregion.Memberships;
import io.engramdb.control.multiregion.MultiRegionActions;
import io.engramdb.control.multiregion.MultiRegionParameters;
import io.engramdb.control.multiregion.RegionLinker;
import io.engramdb.control.network.SecurityGroupActions;
import io.engramdb.control.network.SubnetGroupActions;
import io.engramdb.control.parameter.EngineVersion;
import io.engramdb.control.parameter.ParameterGroupActions;
import io.engramdb.control.platform.CallerText;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.control.platform.Platform;
import io.engramdb.control.platform.kubernetes.KubernetesPlatform;
import io.engramdb.control.platform.local.LocalPlatform;
import io.engramdb.control.snapshot.BackupKeys;
import io.engramdb.control.snapshot.BackupStores;
import io.engramdb.control.snapshot.Restores;
import io.engramdb.control.snapshot.SnapshotActions;
import io.engramdb.control.snapshot.SnapshotController;
import io.engramdb.control.snapshot.Uploads;
import io.engramdb.control.store.RetentionClock;
import io.engramdb.control.store.Store;
import io.engramdb.control.tag.Tags;
import io.engramdb.control.user.AclActions;
import io.engramdb.control.user.UserActions;
import io.engramdb.control.worker.Workers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the store, the actions and the background jobs. Closing it leaves clusters running. */
public final class ControlPlane implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControlPlane.class);

  private final Workers workers = new Workers();
  private final Clock clock;
  private final RetentionClock retentionClock;
  private final Resources resources;
  private final AccessKeys accessKeys;
  private final CredentialsFile credentials;
  private final AuditLog audit;
  private final ActionDispatcher api;
  private final RefusedCallers refusedCallers;
  private final Outbox outbox;
  private final Events events;
  private final Tags tags;
  private final Uploads uploads;
  private final ClusterHandles handles;
  private final History history;
  private final DiagnosisActions diagnosis;
  private final ClusterJobs.Services services;
  private final AutoscalingActions autoscaling;

  /** Opens the directory. Actions work at once; their operations wait for {@link #start}. */
  public static ControlPlane open(PlaneSettings settings, Clock clock) throws IOException {
    Store store = Store.open(settings.directory().resolve("control.db"));
    try {
      return new ControlPlane(settings, store, clock);
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private ControlPlane(PlaneSettings settings, Store store, Clock clock) throws IOException {
    Path directory = settings.directory().toRealPath();
    this.clock = clock;
    resources = new Resources(store);
    accessKeys = new AccessKeys(resources, clock);
    credentials = CredentialsFile.open(settings.credentialsFile(), resources, accessKeys);
    audit = new AuditLog(store, clock);
    api = new ActionDispatcher(audit, this::afterWrite);
    refusedCallers = new RefusedCallers(api, id -> accessKeys.role(id).isPresent(), clock);
    outbox = new Outbox(store, new Topics(settings.snsEndpoint()));
    events = new Events(resources, outbox, clock);
    tags = new Tags(resources, settings.region());
    uploads = new Uploads(directory.resolve("uploads"));
    handles =
        new ClusterHandles(
            platform(settings, directory, resources, clock), resources, new CallerText(directory));
    retentionClock = new RetentionClock(store, clock, System::nanoTime);
    history = new History(directory, resources, handles, clock);
    diagnosis = new DiagnosisActions(resources, handles, clock);
    BackupStores stores =
        new BackupStores(
            requireNonNullElse(settings.backupStore(), "file:" + directory.resolve("backups")),
            new BackupKeys(resources, directory.resolve("keys"), settings.region()),
            settings.s3Endpoint(),
            settings.region());
    services =
        new ClusterJobs.Services(
            resources,
            handles,
            new Restores(resources, handles, stores, uploads, directory.resolve("staging"), clock),
            new SnapshotController(resources, handles, stores, events, tags, clock),
            new ServiceUpdates(resources, handles, events, clock),
            new RegionLinker(resources, handles),
            events,
            tags,
            clock);
    store.atomically(this::registerResourceActions);
    store.atomically(() -> ClusterJobs.recordSettledPolicies(resources));
    ClusterChanges changes =
        registerClusterActions(
            stores,
            new Memberships(resources, settings.region()),
            new NodeTypes(
                requireNonNullElse(settings.nodeTypes(), directory.resolve("node-types.conf"))));
    autoscaling = new AutoscalingActions(resources, handles, new ShardChanges(changes), events);
    autoscaling.register(api);
  }

  private static Platform platform(
      PlaneSettings settings, Path directory, Resources resources, Clock clock) throws IOException {
    Platform platform =
        settings.kubernetes() == null
            ? new LocalPlatform(
                directory.resolve("clusters"),
                settings.clusterHost(),
                settings.clusterPort(),
                resources,
                clock)
            : new KubernetesPlatform(settings.kubernetes(), directory, resources, clock);
    List<String> foreign = resources.clusters().names(cluster -> !platform.manages(cluster));
    if (!foreign.isEmpty()) {
      platform.close();
      throw new IOException(
          "%s has clusters of another --provisioner, --namespace or --cluster-domain: %s"
              .formatted(directory, String.join(", ", foreign)));
    }
    return platform;
  }

  private void registerResourceActions() {
    audit.register(api);
    events.register(api);
    tags.register(api);
    new AccessKeyActions(resources, accessKeys).register(api);
    new UserActions(resources, tags, events).register(api);
    new AclActions(resources, tags, events).register(api);
    new ParameterGroupActions(resources, tags, events).register(api);
    new SubnetGroupActions(resources, tags, events, handles::occupiesZone).register(api);
    new SecurityGroupActions(resources).register(api);
    new MultiRegionParameters(resources.multiRegionParameterGroups(), tags).register(api);
    EngineVersion.register(api);
    UnsupportedActions.register(api);
  }

  private ClusterChanges registerClusterActions(
      BackupStores stores, Memberships memberships, NodeTypes nodeTypes) {
    ClusterValidator validator = new ClusterValidator(resources, nodeTypes);
    ClusterViews views = new ClusterViews(resources, handles, services.updates(), tags);
    SnapshotActions snapshots = new SnapshotActions(resources, stores, events, tags, clock);
    snapshots.register(api);
    stores.keys().register(api);
    services.restores().register(api);
    services.updates().register(api, views::summary);
    new ClusterCreation(
            resources,
            handles.platform(),
            validator,
            views,
            services.restores(),
            stores,
            memberships,
            tags,
            clock)
        .register(api);
    ClusterChanges changes =
        new ClusterChanges(
            resources, handles, validator, views, snapshots, memberships, events, clock);
    changes.register(api);
    ClusterQueries queries = new ClusterQueries(resources, handles, views, nodeTypes);
    queries.register(api);
    history.register(api);
    diagnosis.register(api);
    new MultiRegionActions(resources, memberships, new RegionalOperations(changes, queries), tags)
        .register(api);
    return changes;
  }

  /** Starts the background jobs, which resume whatever the store lists as unfinished. */
  public void start() {
    new ClusterJobs(services, workers).start();
    services.snapshots().start(workers);
    autoscaling.start(workers);
    history.start(workers, retentionClock);
    workers.repeatForEach(
        "notify",
        Duration.ofSeconds(1),
        outbox::pendingTopics,
        topic -> () -> outbox.deliver(topic));
    workers.repeat("first-verdicts", Duration.ofSeconds(1), diagnosis::examineNewClusters);
    workers.repeat("refused-callers", Duration.ofMinutes(1), refusedCallers::endPeriodIfDue);
    workers.repeat("expire-keys", Duration.ofSeconds(1), accessKeys::deleteExpired);
    workers.repeat(
        "retention",
        Duration.ofMinutes(5),
        () -> {
          Instant now = retentionClock.instant();
          audit.trim(now);
          events.trim(now);
          outbox.trim(now);
          uploads.deleteExpired(now);
        });
  }

  private void afterWrite() {
    workers.wake();
    try {
      credentials.update();
    } catch (IOException e) {
      LOG.error("Cannot update the credentials file", e);
    }
  }

  public ActionDispatcher api() {
    return api;
  }

  public AccessKeys accessKeys() {
    return accessKeys;
  }

  public RefusedCallers refusedCallers() {
    return refusedCallers;
  }

  public ClusterLocator locator() {
    return new ClusterLocator(resources, handles);
  }

  public Uploads uploads() {
    return uploads;
  }

  public Clock clock() {
    return clock;
  }

  @Override
  public void close() {
    workers.close();
    history.close();
    handles.platform().close();
    try (Store _ = resources.store()) {
      refusedCallers.endPeriod();
    }
  }
}
