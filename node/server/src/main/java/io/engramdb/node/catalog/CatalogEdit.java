package io.engramdb.node.catalog;

import io.engramdb.node.command.CatalogChange;
import io.engramdb.node.command.CatalogDraft;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.config.ClusterParameters;
import io.engramdb.node.engine.CatalogRow;
import io.engramdb.node.security.AclRules;
import io.engramdb.node.security.PasswordHash;
import io.engramdb.node.security.RuleException;
import io.engramdb.node.security.User;
import io.engramdb.node.security.UserRegistry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Evaluates the changes of one request against this node's users, without applying them. */
final class CatalogEdit {
  private static final int MAX_RETIRED_PASSWORDS = 16;

  /**
   * The result of one change.
   *
   * @param valid false if the reply is an error and nothing is written
   * @param users names that must be free of conflicts for the reply to hold
   */
  record Result(CatalogPort.Reply reply, boolean valid, Set<String> users) {}

  private final CatalogStore store;
  private final UserRegistry users;
  private final Set<String> conflicts;
  private final CatalogDraft entries;
  private final Map<CatalogKey, CatalogWrite> writes = new LinkedHashMap<>();

  /** Starts an edit, given the users that are known to differ on any shard. */
  CatalogEdit(CatalogStore store, UserRegistry users, Set<String> conflicts) {
    this.store = store;
    this.users = users;
    this.conflicts = conflicts;
    entries = store.newDraft();
  }

  List<CatalogWrite> writes() {
    List<CatalogWrite> all = new ArrayList<>(writes.values());
    for (CatalogRow row : entries.rows()) {
      all.add(CatalogWrite.ofFeature(new CatalogKey(row.kind(), row.name()), row.value()));
    }
    return all;
  }

  Result apply(CatalogChange change) {
    try {
      return switch (change) {
        case CatalogChange.SetUser set -> setUser(set.name(), set.modifiers());
        case CatalogChange.DeleteUsers delete -> deleteUsers(delete.names());
        case CatalogChange.LoadUsers load -> loadUsers(load.rulesByName());
        case CatalogChange.SetParameters set -> setParameters(set.values());
        case CatalogChange.EditEntries edit -> editEntries(edit);
      };
    } catch (RuleException e) {
      return new Result(reply -> reply.error(e.asSetUserError()), false, Set.of());
    }
  }

  /**
   * Cluster clients send one command to every node. A repetition must neither fail on the password
   * that it has removed nor add its selector again.
   */
  private Result setUser(String name, List<String> modifiers) throws RuleException {
    AclRules rules = users.rules();
    User before =
        rulesOf(name).isEmpty() ? rules.fresh(name) : rules.parseLogged(name, rulesOf(name));
    List<String> retired = new ArrayList<>(retiredPasswords(name));
    User after = rules.applyRepeatable(before, modifiers, retired);
    before.passwords().forEach(password -> retired.add(password.hex()));
    retired.removeAll(
        after.passwords().stream().map(PasswordHash::hex).collect(Collectors.toSet()));
    put(
        name,
        after.rules(),
        modifiers.stream().anyMatch("reset"::equalsIgnoreCase),
        retired.subList(Math.max(0, retired.size() - MAX_RETIRED_PASSWORDS), retired.size()));
    return new Result(ReplyWriter::ok, true, Set.of(name));
  }

  private Result deleteUsers(Set<String> names) {
    long count = names.stream().filter(name -> !rulesOf(name).isEmpty()).count();
    names.forEach(name -> put(name, "", true, List.of()));
    return new Result(reply -> reply.integer(count), true, names);
  }

  private Result loadUsers(Map<String, String> wanted) {
    Set<String> names = new TreeSet<>(wanted.keySet());
    names.addAll(conflicts);
    users.all().forEach(user -> names.add(user.name()));
    writes.keySet().stream().filter(CatalogKey::isUser).forEach(key -> names.add(key.name()));
    names.removeIf(LegacyRows::isRow);
    for (String name : names) {
      String rules = wanted.getOrDefault(name, "");
      // An unchanged user stays under the control of the configuration.
      if (conflicts.contains(name) || !rules.equals(rulesOf(name))) {
        put(name, rules, true, List.of());
      }
    }
    return new Result(ReplyWriter::ok, true, names);
  }

  private Result setParameters(Map<String, String> values) throws RuleException {
    values.forEach(
        (name, value) -> {
          if (!name.equals(ClusterParameters.PASSWORD)) {
            CatalogKey key = CatalogKey.parameter(name);
            writes.put(key, CatalogWrite.of(key, store.parameters().encode(name, value)));
          }
        });
    String password = values.get(ClusterParameters.PASSWORD);
    if (password == null) {
      return new Result(ReplyWriter::ok, true, Set.of());
    }
    String modifier = password.isEmpty() ? "nopass" : "#" + PasswordHash.of(password).hex();
    return setUser(User.DEFAULT_NAME, List.of("resetpass", modifier));
  }

  private Result editEntries(CatalogChange.EditEntries change) {
    try {
      return new Result(entries.apply(change.edit()).reply(), true, Set.of());
    } catch (CommandError refused) {
      return new Result(reply -> reply.error(refused), false, Set.of());
    }
  }

  private String rulesOf(String name) {
    CatalogWrite earlier = writes.get(CatalogKey.user(name));
    return earlier == null ? store.localRules(name) : earlier.value();
  }

  private List<String> retiredPasswords(String name) {
    CatalogWrite earlier = writes.get(CatalogKey.user(name));
    if (earlier != null) {
      return earlier.retiredPasswords();
    }
    CatalogEntry entry = store.find(CatalogKey.user(name));
    return entry == null ? List.of() : entry.retiredPasswords();
  }

  private void put(String name, String rules, boolean reset, List<String> retired) {
    CatalogKey key = CatalogKey.user(name);
    CatalogWrite earlier = writes.get(key);
    writes.put(
        key,
        new CatalogWrite(
            key,
            rules,
            reset || (earlier != null && earlier.reset()),
            CatalogEntry.digest(store.localRules(name)),
            users.isConfigured(name),
            retired));
  }
}
