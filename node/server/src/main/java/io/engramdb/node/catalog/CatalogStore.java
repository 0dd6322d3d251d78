package io.engramdb.node.catalog;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.CatalogDraft;
import io.engramdb.node.config.ClusterParameters;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.engine.CatalogRow;
import io.engramdb.node.engine.StateChange;
import io.engramdb.node.engine.UserRules;
import io.engramdb.node.peer.ClusterCipher;
import io.engramdb.node.security.User;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A shard's copy of the catalog: logs new versions and puts committed ones into effect. */
final class CatalogStore {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogStore.class);

  /**
   * What is derived from all entries and users.
   *
   * @param conflicts users whose rules on this node differ from the catalog
   * @param configuredUsers digest of the users that neither the log nor the catalog defines
   */
  record Summary(
      List<String> shards,
      List<String> removedShards,
      List<String> conflicts,
      String configuredUsers) {}

  private final Shard shard;
  private final UserRules logged;
  private final UserRegistry users;
  private final Configuration configuration;
  private final ParameterCodec parameters;
  private final LegacyRows legacy;
  private final TableRows table;
  private @Nullable Summary summary;
  private long writtenEpoch;
  private long writtenVersion;
  private long migrationEpoch;

  CatalogStore(
      Shard shard,
      UserRegistry users,
      Configuration configuration,
      @Nullable ClusterCipher cipher) {
    this.shard = shard;
    this.logged = shard.keyspaces().users();
    this.users = users;
    this.configuration = configuration;
    legacy = new LegacyRows(logged);
    table = new TableRows(shard.keyspaces().catalog());
    parameters = new ParameterCodec(configuration.table(), cipher);
  }

  ParameterCodec parameters() {
    return parameters;
  }

  /** Starts to follow the committed users and rows, and reports each change. */
  void follow(Runnable listener) {
    logged.listen(
        (name, rules) -> {
          userChanged(name, rules);
          listener.run();
        });
    shard
        .keyspaces()
        .catalog()
        .listenToRows(
            row -> {
              rowChanged(row);
              listener.run();
            });
  }

  private void userChanged(String name, @Nullable String rules) {
    summary = null;
    if (!LegacyRows.isRow(name)) {
      return;
    }
    if (rules == null) {
      legacy.remove(name);
    } else {
      applyIfParameter(legacy.add(name));
    }
  }

  private void rowChanged(CatalogRow row) {
    summary = null;
    CatalogEntry entry = table.changed(row);
    // A migrated entry is in effect already, and this node may have set a newer value since.
    if (entry != null && !entry.equals(legacy.find(entry.key()))) {
      applyIfParameter(entry);
    }
  }

  private void applyIfParameter(@Nullable CatalogEntry entry) {
    if (entry != null && entry.key().isParameter() && !entry.key().equals(CatalogKey.OPERATION)) {
      try {
        String parameter = entry.key().name();
        ClusterParameters.apply(
            configuration, parameter, parameters.decode(parameter, entry.value()));
      } catch (ConfigException refused) {
        LOG.error("Ignoring {} in the catalog: {}", entry.key().name(), refused.getMessage());
      }
    }
  }

  private boolean isInTable() {
    return table.head().version() > 0;
  }

  private CatalogRows rows() {
    return isInTable() ? table : legacy;
  }

  private boolean supportsTable() {
    return shard.keyspaces().features().current().supportsReplicatedState();
  }

  /** Whether the next version goes to the table. An active catalog must {@link #migrate} first. */
  private boolean writesTable() {
    return isActive() ? isInTable() : supportsTable();
  }

  /** Legacy rows hold no entries of features, because earlier releases would stop at them. */
  boolean canStore(CatalogKey key) {
    return !key.isOfFeature() || writesTable();
  }

  /** Starts an edit of the features' entries, including those that are {@link #unordered}. */
  CatalogDraft newDraft() {
    return new CatalogDraft(shard.keyspaces().catalog());
  }

  /** Whether a flush, a transaction or a replication source has uncommitted changes of entries. */
  boolean hasUncommittedEntries() {
    return shard.keyspaces().catalog().hasProposals();
  }

  boolean isReplicaOfOnlyShard() {
    return !shard.state().leads() && summary().shards().size() <= 1;
  }

  /** Returns the entries that the home shard has yet to order, once it may store them. */
  List<CatalogWrite> unordered() {
    return writesTable() ? table.unordered() : List.of();
  }

  CatalogHead head() {
    return rows().head();
  }

  long version() {
    return head().version();
  }

  boolean isActive() {
    return version() > 0;
  }

  @Nullable CatalogEntry find(CatalogKey key) {
    return rows().find(key);
  }

  List<CatalogEntry> entriesAfter(long version) {
    return rows().entries().stream().filter(entry -> entry.version() > version).toList();
  }

  /** Names a shard for operators: its id and, if known, one of its members. */
  String describe(String shardId) {
    CatalogEntry entry = find(CatalogKey.shard(shardId));
    return entry == null || isRemoved(shardId)
        ? shardId
        : shardId + " (" + RegisteredShard.parse(entry.value()).member() + ")";
  }

  boolean isRemoved(String shardId) {
    CatalogEntry entry = find(CatalogKey.shard(shardId));
    return entry != null && entry.value().equals(RegisteredShard.REMOVED);
  }

  List<String> addressesOf(String shardId) {
    CatalogEntry entry = find(CatalogKey.shard(shardId));
    return entry == null ? List.of() : RegisteredShard.parse(entry.value()).addresses();
  }

  /** Returns the rules in effect on this node; empty if there is no such user. */
  String localRules(String name) {
    String rules = logged.find(name);
    // Before the activation, requirepass can override the logged default user.
    if (rules != null && !name.equals(User.DEFAULT_NAME)) {
      return rules;
    }
    User user = users.find(name);
    return user == null ? "" : user.rules();
  }

  List<String> loggedUsers() {
    return logged.names().stream().filter(name -> !LegacyRows.isRow(name)).toList();
  }

  Summary summary() {
    if (summary == null) {
      summary = summarize();
    }
    return summary;
  }

  private Summary summarize() {
    List<String> shards = new ArrayList<>();
    List<String> removed = new ArrayList<>();
    Set<String> conflicts = new TreeSet<>();
    for (CatalogEntry entry : rows().entries()) {
      String name = entry.key().name();
      if (entry.key().isShard()) {
        (isRemoved(name) ? removed : shards).add(name);
      } else if (entry.key().isUser() && !entry.value().equals(localRules(name))) {
        conflicts.add(name);
      }
    }
    StringBuilder configured = new StringBuilder();
    for (User user : users.all()) {
      if (!isActive() || find(CatalogKey.user(user.name())) != null) {
        continue;
      }
      if (logged.find(user.name()) != null) {
        conflicts.add(user.name());
      } else {
        configured.append(user.name()).append(' ').append(user.rules()).append('\n');
      }
    }
    return new Summary(
        shards, removed, List.copyOf(conflicts), CatalogEntry.digest(configured.toString()));
  }

  /** Whether a version or migration that this primary has logged is not committed yet. */
  boolean isWriting() {
    return shard.state().leads()
        && writtenEpoch == shard.pipeline().epoch()
        && (writtenVersion > version() || (migrationEpoch == writtenEpoch && !isInTable()));
  }

  /** Each version is computed from committed state, so only one is in flight. */
  boolean canWrite() {
    return shard.state() == ShardState.LEADING
        && !isWriting()
        && logged.proposedNames().isEmpty()
        && !hasUncommittedEntries();
  }

  /**
   * Logs a version and the users that follow from it as one atomic batch.
   *
   * @param newShard whether the entries also replace users that differ only by configuration
   */
  void write(CatalogHead head, List<CatalogEntry> entries, boolean newShard) {
    Invariant.check(canWrite() && head.version() > version(), "a catalog write out of turn");
    CatalogRows target = writesTable() ? table : legacy;
    List<StateChange> changes = new ArrayList<>();
    for (CatalogEntry entry : target.entries()) {
      if (entry.isPrunedAt(head)) {
        changes.add(target.delete(entry));
      }
    }
    for (CatalogEntry entry : entries) {
      CatalogEntry previous = find(entry.key());
      changes.addAll(target.store(entry));
      String name = entry.key().name();
      if (entry.key().isUser()
          && ((newShard && logged.find(name) == null)
              || entry.supersedes(localRules(name), previous, version()))) {
        boolean forget = entry.value().isEmpty() && !entry.permanent() && !users.isConfigured(name);
        // Repeating a user in the first version would undo a replica's own requirepass.
        if (entry.version() > 1 || !entry.value().equals(logged.find(name))) {
          changes.add(logged.change(name, forget ? null : entry.value()));
        }
      }
    }
    changes.addAll(target.store(head));
    log(head, changes);
  }

  /**
   * Moves the legacy rows to the table, if that is possible now. It is one atomic batch, so after
   * any failure a member has one form or the other.
   */
  void migrate() {
    if (!isActive() || isInTable() || !supportsTable() || !canWrite()) {
      return;
    }
    List<StateChange> changes = new ArrayList<>();
    legacy.entries().forEach(entry -> changes.addAll(table.store(entry)));
    changes.addAll(table.store(head()));
    changes.addAll(legacy.deleteAll());
    migrationEpoch = shard.pipeline().epoch();
    log(head(), changes);
  }

  private void log(CatalogHead head, List<StateChange> changes) {
    writtenEpoch = shard.pipeline().epoch();
    writtenVersion = head.version();
    shard.beginTurn();
    shard.replicated().changeStates(changes);
  }
}
