package io.engramdb.node.catalog;

import io.engramdb.node.catalog.CatalogMessage.Announcement;
import io.engramdb.node.catalog.CatalogMessage.Proposal;
import io.engramdb.node.catalog.CatalogMessage.Report;
import io.engramdb.node.catalog.CatalogMessage.ShardProgress;
import io.engramdb.node.catalog.CatalogMessage.Update;
import io.engramdb.node.command.Management;
import io.engramdb.node.security.UserRegistry;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The home primary during one epoch: activates the catalog, orders proposals and tracks the shards.
 * It sends only committed state, so a deposed primary can be outdated but never wrong.
 */
final class CatalogHome {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogHome.class);
  private static final int MAX_SHARDS = 1024;

  /** Further proposals are dropped, and their senders repeat them. */
  private static final int MAX_QUEUED = 256;

  private final CatalogMessage.Sender self;
  private final CatalogStore store;
  private final UserRegistry users;
  private final CatalogTopology topology;
  private final CatalogTransport transport;
  private final Map<String, Report> reports = new TreeMap<>();
  private final LinkedHashMap<Long, Proposal> queue = new LinkedHashMap<>();
  private long deniedRequest;
  private long pushedVersion;
  private FeatureStatus features = FeatureStatus.NONE;

  CatalogHome(
      CatalogMessage.Sender self,
      CatalogStore store,
      UserRegistry users,
      CatalogTopology topology,
      CatalogTransport transport) {
    this.self = self;
    this.store = store;
    this.users = users;
    this.topology = topology;
    this.transport = transport;
  }

  long epoch() {
    return self.epoch();
  }

  void record(Report report) {
    String shard = report.sender().shard();
    Report last = reports.get(shard);
    if ((report.catalogId() != 0 && report.catalogId() != store.head().id())
        || (last == null
            ? reports.size() >= MAX_SHARDS
            : report.sender().epoch() < last.sender().epoch())) {
      return;
    }
    reports.put(shard, report);
    sendUpdate(report);
  }

  /** Sends a newly committed version to the other primaries. */
  void pushUpdates() {
    if (pushedVersion != store.version()) {
      pushedVersion = store.version();
      reports.values().forEach(this::sendUpdate);
      reports.keySet().removeIf(store::isRemoved);
    }
  }

  private void sendUpdate(Report report) {
    String shard = report.sender().shard();
    // A shard is registered before its first copy, so that every later change waits for it.
    if (report.version() < store.version() && store.find(CatalogKey.shard(shard)) != null) {
      transport.sendToCluster(
          List.of(report.sender().address()),
          new Update(report.version(), store.head(), store.entriesAfter(report.version())));
    }
  }

  void enqueue(Proposal proposal) {
    if (store.isActive()
        && proposal.catalogId() == store.head().id()
        && queue.size() < MAX_QUEUED) {
      queue.put(proposal.request(), proposal);
    }
  }

  /** Creates the catalog from this shard's logged users, if every data node supports it. */
  void activateIfSupported() {
    if (!store.canWrite()
        || !topology.isComplete()
        || !shards().stream().allMatch(this::supportsCatalog)) {
      return;
    }
    List<CatalogWrite> writes = registrations();
    for (String name : store.loggedUsers()) {
      String rules = store.localRules(name);
      boolean permanent = rules.isEmpty() || users.isConfigured(name);
      writes.add(
          new CatalogWrite(
              CatalogKey.user(name),
              rules,
              false,
              CatalogEntry.digest(rules),
              permanent,
              List.of()));
    }
    long id = new SecureRandom().nextLong(1, Long.MAX_VALUE);
    LOG.info("Activating the catalog with this shard as its home");
    write(
        new CatalogHead(id, self.shard(), MemberVersions.CATALOG_FEATURE, 1, 0, List.of()),
        0,
        writes);
  }

  private boolean supportsCatalog(String shard) {
    Report report = reports.get(shard);
    return report != null && report.featureVersion() >= MemberVersions.CATALOG_FEATURE;
  }

  /** Logs the next version of an active catalog, if there is one to log. */
  void writeNext() {
    writeIfIdle(registrations());
    writeIfIdle(store.unordered());
    while (store.canWrite() && !queue.isEmpty()) {
      Proposal proposal = queue.pollFirstEntry().getValue();
      if (!isCurrent(proposal)) {
        // The sender evaluates its request again when it has the newer version.
        continue;
      }
      if (proposal.caller().isAuthorizedBy(users) && respectsLocks(proposal)) {
        write(
            store.head().next(proposal.request(), announcement().commonVersion()),
            proposal.base(),
            proposal.writes());
      } else if (proposal.base() == store.version()) {
        deniedRequest = proposal.request();
      }
    }
  }

  /** The proposing node may not have the newest locks yet, or be of a release without them. */
  private boolean respectsLocks(Proposal proposal) {
    Management management = users.settings().management;
    if (management == null || management.isManager(proposal.caller().name())) {
      return true;
    }
    for (CatalogWrite write : proposal.writes()) {
      CatalogKey key = write.key();
      if ((key.isUser() && management.refuseUser(key.name()) != null)
          || (key.isParameter() && management.refuseParameter(key.name(), write.value()) != null)) {
        return false;
      }
    }
    return true;
  }

  /** Logs writes that no client has proposed, unless a version is in flight. */
  void writeIfIdle(List<CatalogWrite> writes) {
    if (store.canWrite() && !writes.isEmpty()) {
      write(store.head().next(0, 0), store.version(), writes);
    }
  }

  /** Whether the proposal is no duplicate and overwrites nothing that its values depend on. */
  private boolean isCurrent(Proposal proposal) {
    long age = store.version() - proposal.base();
    if (age < 0 || age >= CatalogHead.WINDOW || store.head().versionOf(proposal.request()) > 0) {
      return false;
    }
    if (proposal.caller().commands().contains("acl|load")) {
      // It depends on all users, not only on those that it writes.
      return store.entriesAfter(proposal.base()).stream().noneMatch(entry -> entry.key().isUser());
    }
    for (CatalogWrite write : proposal.writes()) {
      CatalogEntry entry = store.find(write.key());
      if (!store.canStore(write.key())) {
        return false;
      }
      if (entry != null
          && entry.version() > proposal.base()
          && (write.key().isOfFeature()
              || (write.key().isUser() && !entry.value().equals(write.value())))) {
        return false;
      }
    }
    return true;
  }

  private void write(CatalogHead head, long base, List<CatalogWrite> writes) {
    store.write(
        head,
        writes.stream()
            .map(each -> each.toEntry(store.find(each.key()), base, head.version()))
            .toList(),
        false);
  }

  /** Returns the entries of shards that are new or have other data nodes. */
  private List<CatalogWrite> registrations() {
    List<CatalogWrite> writes = new ArrayList<>();
    reports.forEach(
        (shard, report) -> {
          CatalogKey key = CatalogKey.shard(shard);
          if (store.find(key) == null
              || (!store.isRemoved(shard)
                  && !store.addressesOf(shard).equals(report.addresses()))) {
            writes.add(
                CatalogWrite.of(
                    key,
                    new RegisteredShard(report.sender().member(), report.addresses()).encode()));
          }
        });
    return writes;
  }

  /** Negotiates the feature version. Shards that have not answered yet hold it back. */
  void negotiate(FeatureNegotiator negotiator, boolean discovering) {
    features =
        negotiator.stepAsHome(
            () -> {
              Set<String> voters = shards();
              if (discovering || !topology.coversAllSlotsWithout("")) {
                voters.add(FeatureNegotiator.UNKNOWN_SHARDS);
              }
              return voters;
            });
  }

  private Set<String> shards() {
    Set<String> shards = new TreeSet<>(store.summary().shards());
    shards.addAll(reports.keySet());
    shards.removeIf(store::isRemoved);
    // The topology includes a removed shard for as long as it has slots.
    topology.otherShards().forEach(shard -> shards.add(shard.id()));
    return shards;
  }

  /** Before the activation, the exceptions are the shards that do not support the catalog yet. */
  Announcement announcement() {
    List<ShardProgress> exceptions = new ArrayList<>();
    for (String shard : shards()) {
      Report report = reports.get(shard);
      if (report == null || (!store.isActive() && !supportsCatalog(shard))) {
        exceptions.add(new ShardProgress(shard, -1, List.of(), false));
        continue;
      }
      boolean differs =
          report.version() == store.version()
              && !report.configuredUsers().equals(store.summary().configuredUsers());
      long version = Math.min(report.confirmedVersion(), store.version());
      if (version < store.version() || differs || !report.conflicts().isEmpty()) {
        exceptions.add(new ShardProgress(shard, version, report.conflicts(), differs));
      }
    }
    return new Announcement(
        self, store.head().id(), store.version(), exceptions, deniedRequest, features);
  }
}
