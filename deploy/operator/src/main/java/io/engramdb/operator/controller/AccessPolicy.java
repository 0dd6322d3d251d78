package io.engramdb.operator.controller;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.config.ManagerLocks;
import io.engramdb.node.orchestration.DriftRepair;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.MemberSettings;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import io.engramdb.node.security.PasswordHash;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.api.Names;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.inventory.Parameters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes users and parameters when the spec or a Secret changes, and when they have drifted. */
final class AccessPolicy {
  static final String DEFAULT_USER = "default";

  private final InventoryStore store;
  private final Secrets secrets;
  private final MemberConnections connections;

  /** The last confirmed command for each user and parameter. */
  private final Map<String, List<String>> confirmed = new HashMap<>();

  private final DriftRepair drift = new DriftRepair();
  private final Publisher publisher;
  private boolean supportsLocks;

  AccessPolicy(
      InventoryStore store, Secrets secrets, MemberConnections connections, Publisher publisher) {
    this.publisher = publisher;
    this.store = store;
    this.secrets = secrets;
    this.connections = connections;
  }

  /** Does nothing while the catalog cannot change, in which case the cluster is not ready. */
  void apply(Problems problems) {
    ObservedCluster cluster = connections.latest();
    String home = cluster.catalog().getHomeShard();
    cluster.shards().stream()
        .filter(shard -> shard.id().equals(home) && shard.primaryStatus().getCatalog().getActive())
        .findFirst()
        .ifPresent(shard -> repair(shard.requirePrimary(), problems));
  }

  /** Only for a converged cluster, because a rolling restart applies changed values. */
  void restoreNodeParameters() {
    Map<String, String> wanted =
        NodeParameters.changeable(store.get().desired().parameters().perNode());
    for (ObservedShard shard : connections.latest().shards()) {
      for (ObservedMember member : shard.members()) {
        if (!wanted.isEmpty() && member.up() && member.info().getRole() == MemberRole.DATA) {
          connections.onClientPort(
              member,
              client ->
                  NodeParameters.restore(client, Precedence.of(client).parameters(wanted))
                      .forEach(
                          name ->
                              publisher.driftRepaired(
                                  "parameter " + name + " on " + member.name())));
        }
      }
    }
  }

  private void repair(ObservedMember primary, Problems problems) {
    Inventory inventory = store.get();
    Set<String> users = users(inventory).keySet();
    Set<String> directives =
        union(
            inventory.desired().parameters().clusterWide().keySet(), Set.of(ManagerLocks.OPERATOR));
    Set<String> known = new TreeSet<>();
    inventory.managed().users().forEach(name -> known.add(MemberSettings.user(name)));
    inventory.managed().parameters().forEach(name -> known.add(MemberSettings.parameter(name)));
    Supplier<MemberSettings> read =
        () -> {
          List<MemberSettings> reading = new ArrayList<>();
          connections.onClientPort(
              primary,
              client ->
                  reading.add(
                      Precedence.of(client)
                          .settings(MemberSettings.read(client, users::contains, directives))));
          return reading.getFirst();
        };
    Runnable writes = () -> apply(primary, problems);
    drift
        .run(new CatalogDrift(read, confirmed, Map.copyOf(confirmed), known, writes))
        .forEach(publisher::driftRepaired);
  }

  private void apply(ObservedMember primary, Problems problems) {
    Inventory inventory = store.get();
    Parameters parameters = inventory.desired().parameters();
    Map<String, Supplier<List<String>>> users = users(inventory);
    Inventory.Managed all =
        new Inventory.Managed(
            union(inventory.managed().users(), users.keySet()),
            union(inventory.managed().parameters(), parameters.clusterWide().keySet()));
    // Recorded first, so that a crash cannot leave a user that is never revoked.
    store.put(inventory.with(all));
    // Locked first, so that no application can change a value after the operator has written it.
    boolean complete = problems.attempt(() -> lock(primary, all, parameters));
    for (String name : all.parameters()) {
      complete &= problems.attempt(() -> set(primary, name, parameters.value(name)));
    }
    for (String name : all.users()) {
      complete &=
          problems.attempt(
              () ->
                  send(
                      primary,
                      MemberSettings.user(name),
                      users.getOrDefault(name, () -> MemberClient.revocation(name)).get()));
    }
    if (complete) {
      Inventory.Managed current =
          new Inventory.Managed(users.keySet(), parameters.clusterWide().keySet());
      store.put(inventory.with(current));
      if (!current.equals(all)) {
        problems.attempt(() -> lock(primary, current, parameters));
      }
    }
  }

  /** Reserves users and parameters for the operator, once the primary's release can do that. */
  private void lock(ObservedMember primary, Inventory.Managed managed, Parameters parameters) {
    if (!supportsLocks) {
      connections.onClientPort(
          primary, client -> supportsLocks = client.hasDirective(ManagerLocks.OPERATOR));
      if (!supportsLocks) {
        return;
      }
      // Applications may have changed anything until now.
      confirmed.clear();
    }
    Set<String> directives = union(managed.parameters(), parameters.perNode().keySet());
    ManagerLocks locks =
        new ManagerLocks(Names.ADMIN_USER, false, false, managed.users(), directives);
    try {
      set(primary, ManagerLocks.OPERATOR, locks.text());
    } catch (AdminException e) {
      // During an upgrade, the next primary may be of the earlier release again.
      supportsLocks = false;
      throw e;
    }
  }

  /** The commands are built on demand, so that a missing Secret affects only its own user. */
  private Map<String, Supplier<List<String>>> users(Inventory inventory) {
    Map<String, Supplier<List<String>>> users = new TreeMap<>();
    String all = ClusterSpec.User.ALL_PERMISSIONS;
    List<ClusterSpec.User> listed = new ArrayList<>(inventory.spec().users());
    switch (inventory.spec().authentication()) {
      case PASSWORD ->
          listed.addFirst(
              new ClusterSpec.User(
                  DEFAULT_USER, inventory.names().authSecret(), Names.PASSWORD_KEY, all));
      case NONE -> users.put(DEFAULT_USER, () -> setUser(DEFAULT_USER, all, Stream.of("nopass")));
      case EXTERNAL -> {}
    }
    listed.forEach(
        user ->
            users.put(
                user.name(), () -> definition(user, secrets.read(user.secret(), user.key()))));
    return users;
  }

  /** Also accepts a password without the line break that {@code echo} or an editor has added. */
  static List<String> definition(ClusterSpec.User user, Map<String, byte[]> secret) {
    return setUser(
        user.name(),
        user.rules(),
        Stream.of(user.key(), "previous-" + user.key())
            .map(key -> new String(secret.getOrDefault(key, new byte[0]), ISO_8859_1))
            .flatMap(password -> Stream.of(password, password.replaceFirst("\r?\n\\z", "")))
            .filter(password -> !password.isEmpty())
            .distinct()
            .map(
                password ->
                    "#"
                        + PasswordHash.of(password.getBytes(ISO_8859_1), 0, password.length())
                            .hex()));
  }

  private static List<String> setUser(String name, String rules, Stream<String> passwords) {
    Stream<String> all = Stream.concat(passwords, Stream.of(rules.split("\\s")));
    return MemberClient.definition(
        name, Stream.concat(Stream.of("on"), all.filter(rule -> !rule.isEmpty())));
  }

  private void set(ObservedMember primary, String name, String value) {
    send(primary, MemberSettings.parameter(name), MemberClient.configSet(Map.of(name, value)));
  }

  private void send(ObservedMember primary, String subject, List<String> command) {
    // A command that fails may still have taken effect.
    if (!command.equals(confirmed.remove(subject))) {
      connections.onClientPort(primary, client -> client.call(command));
    }
    confirmed.put(subject, command);
  }

  private static Set<String> union(Set<String> first, Set<String> second) {
    return Stream.concat(first.stream(), second.stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
