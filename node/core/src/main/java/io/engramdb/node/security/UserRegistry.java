package io.engramdb.node.security;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandTable;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All users: those of the configuration, and over them what the log says. A name that the log knows
 * is what the log says, a deletion too; {@code requirepass} then means nothing until somebody sets
 * it anew, which holds on this node until the log has something newer. Any thread reads; what the
 * log says arrives on the shard's thread.
 *
 * <p>A login takes the same work whether the user exists, is enabled or has many passwords, as far
 * as a caller can observe: the password is hashed once, and compared at least once.
 */
public final class UserRegistry {

  /** Stands in where a user has no password to compare with. */
  private static final PasswordHash NOBODY = PasswordHash.of("");

  /** Hears of users that have changed, on the thread that changes them. */
  @FunctionalInterface
  public interface Listener {
    /**
     * Connections of this account have other rights from now on.
     *
     * @param after what the user is now; null if it was deleted: the account is nobody's any more
     */
    void changed(UserAccount account, User before, @Nullable User after);
  }

  private final AclSettings settings = new AclSettings();
  private final TokenLogin tokens = new TokenLogin(InstantSource.system());
  private final AclLog log =
      new AclLog(settings, System::currentTimeMillis, name -> audit().shownName(name));
  private final Map<String, User> configured = new TreeMap<>();
  private final Map<String, String> logged = new HashMap<>();
  private volatile Map<String, String> internal = Map.of();
  private final ConcurrentSkipListMap<String, User> users = new ConcurrentSkipListMap<>();
  private final SecretNames secretNames = new SecretNames();
  private final AuditTrail audit = new AuditTrail(users::containsKey, secretNames::isSecret);
  private final JwtLogin jwt = new JwtLogin(this);
  private final Map<String, UserAccount> accounts = new HashMap<>();
  private Listener listener = (account, before, after) -> {};
  private final ImporterLogin importers = new ImporterLogin(this);
  private @Nullable AclRules rules;
  private Consumer<String> killListener = _ -> {};

  /** The default user is added, open to everyone, if it is not among them. */
  public UserRegistry(Collection<User> users) {
    configure(users);
  }

  /** As Redis is without configuration: only the default user, open to everyone. */
  public static UserRegistry open() {
    return new UserRegistry(List.of());
  }

  /**
   * What {@code requirepass} means: the default user with that password; empty for none.
   *
   * @param password of the default user
   */
  public static UserRegistry withDefaultPassword(String password) {
    UserRegistry registry = open();
    registry.requirePassword(password);
    return registry;
  }

  /** One user who may do everything, and a default user that nobody can be. */
  public static UserRegistry withOnly(String name, String password) {
    return name.equals(User.DEFAULT_NAME)
        ? withDefaultPassword(password)
        : new UserRegistry(List.of(User.disabledDefault(), User.withPassword(name, password)));
  }

  // --- what it is made of

  /** The commands that rules speak of; set once, before the first rule. */
  public void speakOf(CommandTable table) {
    rules = new AclRules(table, settings);
  }

  public AclRules rules() {
    AclRules present = rules;
    if (present == null) {
      throw new IllegalStateException("no commands yet");
    }
    return present;
  }

  public AclSettings settings() {
    return settings;
  }

  public TokenLogin tokens() {
    return tokens;
  }

  public JwtLogin jwt() {
    return jwt;
  }

  public ImporterLogin importers() {
    return importers;
  }

  public AclLog log() {
    return log;
  }

  public AuditTrail audit() {
    return audit;
  }

  /** Adds a listener; call before the first client connects. */
  public void listen(Listener added) {
    Listener earlier = listener;
    listener =
        (account, before, after) -> {
          earlier.changed(account, before, after);
          added.changed(account, before, after);
        };
  }

  /** Sets the listener for {@link #connectionsKilled}; call before the first client connects. */
  public void onKill(Consumer<String> added) {
    killListener = added;
  }

  /** CLIENT KILL has named a user, whose logins must not continue on other connections. */
  public void connectionsKilled(String name) {
    killListener.accept(name);
  }

  // --- changes

  /** The users of the configuration, instead of those that it had before. */
  public synchronized void configure(Collection<User> newUsers) {
    TreeSet<String> names = new TreeSet<>(configured.keySet());
    configured.clear();
    configured.put(User.DEFAULT_NAME, User.openDefault());
    newUsers.forEach(user -> configured.put(user.name(), user));
    names.addAll(configured.keySet());
    names.forEach(this::settle);
  }

  /** Whether the configuration names that user. */
  public synchronized boolean isConfigured(String name) {
    return configured.containsKey(name);
  }

  /** Gives the default user this password, and no other; without one it is open to everyone. */
  public synchronized void requirePassword(String password) {
    User base = configured.get(User.DEFAULT_NAME);
    configured.put(User.DEFAULT_NAME, base.withOnlyPassword(password));
    set(User.DEFAULT_NAME, defaultUser().withOnlyPassword(password));
  }

  /**
   * The log says something new of a user; shard thread only.
   *
   * @param text null if it says nothing; empty if there is no such user
   */
  public synchronized void logged(String name, @Nullable String text) {
    if (text == null) {
      logged.remove(name);
    } else {
      logged.put(name, text);
    }
    settle(name);
  }

  /**
   * Replaces the users as which other clusters log in; shard thread only. They are not listed, no
   * ACL command changes them, and a manager does not restrict them.
   */
  public synchronized void setInternal(Map<String, String> rulesByName) {
    TreeSet<String> names = new TreeSet<>(internal.keySet());
    names.addAll(rulesByName.keySet());
    Map<String, String> before = internal;
    internal = Map.copyOf(rulesByName);
    for (String name : names) {
      if (before.containsKey(name) != internal.containsKey(name)) {
        // An ACL user of the same name must not pass on its connections, or receive any.
        set(name, null);
      }
      settle(name);
    }
  }

  private void settle(String name) {
    String text = internal.getOrDefault(name, logged.get(name));
    if (text == null) {
      set(name, configured.get(name));
    } else {
      set(name, text.isEmpty() ? null : rules().parseLogged(name, text));
    }
  }

  private void set(String name, @Nullable User user) {
    User before = user == null ? users.remove(name) : users.put(name, user);
    secretNames.userChanged(before, user);
    UserAccount account = user == null ? accounts.remove(name) : accounts.get(name);
    if (account != null && before != null) {
      account.set(user == null ? User.gone(name) : user);
      listener.changed(account, before, user);
    }
  }

  // --- questions

  /** All users of the ACL, by name. */
  public Collection<User> all() {
    return users.values().stream().filter(user -> !internal.containsKey(user.name())).toList();
  }

  public @Nullable User find(String name) {
    return users.get(name);
  }

  boolean isInternal(String name) {
    return internal.containsKey(name);
  }

  public User defaultUser() {
    return users.get(User.DEFAULT_NAME);
  }

  /** Whether clients need not log in. */
  public boolean isOpen() {
    User user = defaultUser();
    return user.enabled() && user.anyPassword();
  }

  // --- clients

  /** Whether the client must log in before it runs commands. */
  public boolean needsLogin(ClientState client) {
    return !client.authenticated && !isOpen() && (!client.onSentinelPort || settings.sentinelAuth);
  }

  /** Makes a client what it is before it logs in. */
  public void greet(ClientState client) {
    become(client, defaultUser());
    client.authenticated = isOpen();
  }

  /** The client is that user from now on, and has logged in. */
  public synchronized void become(ClientState client, User user) {
    if (!user.name().equals(client.user)) {
      // The new user may lack the permission for CLIENT DURABILITY.
      client.durability = client.durability.withoutAsync();
    }
    client.user = user.name();
    client.account =
        accounts.computeIfAbsent(
            user.name(),
            name -> new UserAccount(this, users.get(name), internal.containsKey(name)));
    client.authenticated = true;
    client.loginExpiresMs = Long.MAX_VALUE;
  }

  /**
   * Logs a client in as the first enabled user that its verified certificate names. Otherwise the
   * client stays the default user, and the ACL log records that.
   */
  public boolean logInAsOneOf(List<String> certifiedNames, ClientState client) {
    List<String> names =
        certifiedNames.stream()
            .filter(name -> !name.isEmpty())
            .map(UserRegistry::bytesAsText)
            .toList();
    for (String name : names) {
      User user = users.get(name);
      if (user != null && user.enabled() && !internal.containsKey(name)) {
        become(client, user);
        audit.loggedIn(client, name, "certificate");
        return true;
      }
    }
    if (!names.isEmpty()) {
      log.add(Verdict.CERTIFICATE, AclLog.Context.TOP_LEVEL, "", names.getFirst(), client);
      auditRefusal(client, names.getFirst(), "certificate");
    }
    return false;
  }

  /** Adds the result of {@link #authenticate} for a client to the audit trail. */
  public void auditLogin(ClientState client, String name, boolean accepted) {
    if (!audit.isOn()) {
      return;
    }
    User user = users.get(name);
    String credentials = user != null && tokens.appliesTo(user) ? "token" : "password";
    if (accepted) {
      audit.loggedIn(client, name, credentials);
    } else {
      auditRefusal(client, name, credentials);
    }
  }

  private void auditRefusal(ClientState client, String name, String credentials) {
    User user = users.get(name);
    String reason = "unknown-user";
    if (user != null) {
      reason = user.enabled() ? "wrong-" + credentials : "disabled-user";
    }
    audit.loginRefused(client, name, credentials, reason);
  }

  /** The user of that name, if it is enabled and the password is one of its own; else null. */
  public @Nullable User authenticate(
      String name, byte[] buffer, int passwordOffset, int passwordLength) {
    User user = users.get(name);
    if (user != null && tokens.appliesTo(user) && passwordLength <= SignedToken.MAX_CHARS) {
      String token =
          new String(buffer, passwordOffset, passwordLength, StandardCharsets.ISO_8859_1);
      return tokens.accepts(name, token) && user.enabled() ? user : null;
    }
    return authenticate(name, PasswordHash.of(buffer, passwordOffset, passwordLength));
  }

  /** The same for a password that is already hashed. */
  public @Nullable User authenticate(String name, PasswordHash given) {
    User user = users.get(name);
    boolean right = false;
    if (user == null || user.passwords().isEmpty()) {
      given.matches(NOBODY);
    } else {
      for (PasswordHash password : user.passwords()) {
        right |= password.matches(given);
      }
    }
    return user != null && user.enabled() && (right || user.anyPassword()) ? user : null;
  }

  /** A text of the configuration in the form that names and rules have here. */
  public static String bytesAsText(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }
}
