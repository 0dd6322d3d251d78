package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.Caller;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Management;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.security.AclCheck;
import io.engramdb.node.security.AclLog;
import io.engramdb.node.security.AllowList;
import io.engramdb.node.security.AuditTrail;
import io.engramdb.node.security.PasswordHash;
import io.engramdb.node.security.User;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.security.Verdict;
import java.net.InetAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/** Checks each admin call against a shard's current users. Thread-safe and non-blocking. */
public final class AccessPolicy {

  private static final int MAX_QUEUED_LOG_ENTRIES = 128;

  private final Configuration configuration;
  private final UserRegistry users;
  private final AllowList allowList;
  private final Executor shardThread;
  private final Semaphore logCapacity = new Semaphore(MAX_QUEUED_LOG_ENTRIES);

  public AccessPolicy(
      Configuration configuration, UserRegistry users, AllowList allowList, Executor shardThread) {
    this.configuration = configuration;
    this.users = users;
    this.allowList = allowList;
    this.shardThread = shardThread;
  }

  static boolean requiresTls(Configuration configuration) {
    return configuration.number("tls-port") != 0 || configuration.flag("tls-cluster");
  }

  AuditTrail audit() {
    return users.audit();
  }

  boolean hasPassword() {
    return users.all().stream().anyMatch(user -> user.enabled() && !user.passwords().isEmpty());
  }

  void authorize(Caller caller, Permission permission) {
    if (!caller.getAddress().isEmpty()
        && !allowList.admits(InetAddress.ofLiteral(caller.getAddress()))) {
      throw new AdminException(
          Reason.PERMISSION_DENIED, caller.getAddress() + " is not in client-allow-list");
    }
    User user = authenticate(caller);
    checkConnection(caller, user);
    for (String command : permission.commands()) {
      Args args = Args.of(command.split(" ", -1));
      CommandSpec spec = users.rules().table().forClients().resolve(args);
      if (spec == null || !spec.fullName().equalsIgnoreCase(command.replace(' ', '|'))) {
        throw new AdminException(
            Reason.PERMISSION_DENIED, command + " is disabled by rename-command");
      }
      String refusal = new AclCheck(users).explain(user, spec, args);
      if (refusal != null) {
        log(Verdict.COMMAND, spec.fullName(), user.name());
        throw new AdminException(Reason.PERMISSION_DENIED, refusal);
      }
    }
    Management management = users.settings().management;
    if (permission == Permission.RECORD_BACKUP
        && management != null
        && !management.isManager(user.name())) {
      throw new AdminException(Reason.PERMISSION_DENIED, management.refuseCommand());
    }
  }

  private User authenticate(Caller caller) {
    PasswordHash password = PasswordHash.parse(caller.getPasswordSha256());
    if (password == null) {
      User anonymous = users.defaultUser();
      if (!anonymous.enabled() || !anonymous.anyPassword()) {
        throw unauthenticated("a password is required");
      }
      return anonymous;
    }
    User user = users.authenticate(caller.getUser(), password);
    if (user == null) {
      log(Verdict.AUTH, "AUTH", caller.getUser());
      throw unauthenticated("invalid username-password pair or user is disabled");
    }
    return user;
  }

  private void checkConnection(Caller caller, User user) {
    if (requiresTls(configuration)) {
      if (!caller.getTls()) {
        throw unauthenticated("TLS is required");
      }
      boolean mutual =
          configuration.number("tls-port") != 0
              && configuration.text("tls-auth-clients").equals("yes");
      if (!caller.getVerifiedCertificate() && (mutual || user.anyPassword())) {
        throw unauthenticated(
            "a client certificate is required" + (mutual ? "" : " for a user without a password"));
      }
    } else if (user.anyPassword() && !caller.getTrustedNetwork()) {
      throw unauthenticated("a user without a password must connect over loopback; see admin-bind");
    }
    if (users.isOpen() && configuration.flag("protected-mode") && !caller.getTrustedNetwork()) {
      throw unauthenticated("protected-mode allows only connections over loopback");
    }
  }

  private static AdminException unauthenticated(String message) {
    return new AdminException(Reason.UNAUTHENTICATED, message);
  }

  /** Adds a refusal to ACL LOG, unless too many are waiting for a stalled shard thread. */
  private void log(Verdict verdict, String command, String user) {
    if (logCapacity.tryAcquire()) {
      ClientState noSession = new ClientState(0, "", "", 0);
      shardThread.execute(
          () -> {
            logCapacity.release();
            users.log().add(verdict, AclLog.Context.TOP_LEVEL, command, user, noSession);
          });
    }
  }
}
