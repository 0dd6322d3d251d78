package io.engramdb.node.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.base.Sha256;
import io.engramdb.node.command.AdmissionCheck;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.engine.UserRules;
import io.engramdb.node.security.User;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.shard.Shard;
import io.engramdb.snapshot.objects.AtomicFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps revoked credentials from working while a node replays its log, when its users are those of
 * an earlier time. A serving node stores a digest of each logged user. After a start, a user whose
 * rules differ from that digest cannot use administrative or Pub/Sub commands. Shard thread only.
 */
@NullMarked
final class ReplayGuard implements AdmissionCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ReplayGuard.class);
  private static final String FILE = "users.digest";

  /** Stands in the file like the digest of a name, if the cluster is managed. */
  private static final String MANAGED = "managed";

  private final Shard shard;
  private final UserRules logged;
  private final UserRegistry users;
  private final Path file;

  /** From the digest of a name to that of its rules. Empty after the replay. */
  private final Map<String, String> expected = new HashMap<>();

  private String savedDigest = "";
  private boolean savedAsManaged;
  private boolean replayed;
  private boolean changed = true;

  /** Reads the digests in the node's directory, and subscribes to the logged users. */
  ReplayGuard(Shard shard, UserRegistry users, Path directory) {
    this.shard = shard;
    this.logged = shard.keyspaces().users();
    this.users = users;
    this.file = directory.resolve(FILE);
    load();
    logged.listen((name, _) -> userChanged(name));
  }

  @Override
  public @Nullable CommandError refuse(CommandSpec spec, Args args, ClientState client) {
    if (!isReplaying()
        || client.onSentinelPort
        || !(spec.has(CommandFlag.ADMIN) || spec.has(CommandFlag.PUBSUB))
        || spec.has(CommandFlag.WHILE_REPLAYING)) {
      return null;
    }
    // The managers' locks are those of an earlier time too.
    if (spec.isRestricted() && expected.containsKey(MANAGED) && !isManaged()) {
      return CommandError.LOADING;
    }
    String name = Objects.requireNonNullElse(client.user, User.DEFAULT_NAME);
    return Objects.equals(digestOfRules(name), expected.get(Sha256.hex(name)))
        ? null
        : CommandError.LOADING;
  }

  private boolean isManaged() {
    return users.settings().management != null;
  }

  /** A node that is elected early replays the rest in CATCHING_UP, so LOADING alone is no guide. */
  boolean isReplaying() {
    if (!replayed && shard.state().showsData()) {
      replayed = true;
      expected.clear();
    }
    return !replayed;
  }

  /** Whether a change shows that this node has accepted logins with revoked credentials. */
  boolean invalidatesLogins(User before, @Nullable User after) {
    return isReplaying()
        && after != null
        && logged.find(after.name()) != null
        && (before.enabled() != after.enabled()
            || before.anyPassword() != after.anyPassword()
            || !after.passwords().containsAll(before.passwords()));
  }

  /** Returns null for a name that the log leaves as configured, such as a row of the catalog. */
  private @Nullable String digestOfRules(String name) {
    String rules = logged.find(name);
    return rules == null || (rules.isEmpty() && !users.isConfigured(name))
        ? null
        : Sha256.hex(rules);
  }

  private void userChanged(String name) {
    changed = true;
    // These few are saved before the reply. Others may change in bulk, and wait for the timer.
    if (users.isConfigured(name)) {
      saveIfChanged();
    }
  }

  private void load() {
    try {
      String text = Files.exists(file) ? Files.readString(file, ISO_8859_1) : "";
      savedDigest = Sha256.hex(text);
      text.lines()
          .map(line -> line.split(" ", 2))
          .filter(words -> words.length == 2)
          .forEach(words -> expected.put(words[0], words[1]));
    } catch (IOException e) {
      LOG.warn("Cannot read {}: {}", file, e.toString());
    }
  }

  /** Call periodically. */
  void saveIfChanged() {
    changed |= savedAsManaged != isManaged();
    if (isReplaying() || !changed || !shard.state().showsData()) {
      return;
    }
    changed = false;
    savedAsManaged = isManaged();
    StringBuilder lines = new StringBuilder(savedAsManaged ? MANAGED + " yes\n" : "");
    for (String name : logged.names()) {
      String rules = digestOfRules(name);
      if (rules != null) {
        lines.append(Sha256.hex(name)).append(' ').append(rules).append('\n');
      }
    }
    String text = lines.toString();
    String digest = Sha256.hex(text);
    if (digest.equals(savedDigest)) {
      return;
    }
    try {
      AtomicFiles.replace(file, text.getBytes(ISO_8859_1), AtomicFiles.Access.DEFAULT);
      savedDigest = digest;
    } catch (IOException e) {
      LOG.warn("Cannot write {}: {}", file, e.toString());
    }
  }
}
