package io.engramdb.node.security;

import io.engramdb.node.command.Account;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Management;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A user as its connections see it: always the newest rules. Shard thread only. */
public final class UserAccount implements Account {

  private final UserRegistry registry;

  /** Whether another member or region uses it, and so no user of the ACL. */
  private final boolean ofMember;

  private User user;
  private boolean unlimited;

  UserAccount(UserRegistry registry, User user) {
    this(registry, user, false);
  }

  UserAccount(UserRegistry registry, User user, boolean ofMember) {
    this.registry = registry;
    this.ofMember = ofMember;
    set(user);
  }

  void set(User newUser) {
    user = newUser;
    unlimited = newUser.unlimited();
  }

  UserRegistry registry() {
    return registry;
  }

  public User user() {
    return user;
  }

  @Override
  public String name() {
    return user.name();
  }

  @Override
  public boolean unlimited() {
    return unlimited;
  }

  @Override
  public boolean isAsyncByDefault() {
    return !ofMember && registry.settings().asyncUsers.contains(name());
  }

  @Override
  public boolean isRestricted() {
    Management management = registry.settings().management;
    return management != null && !ofMember && !management.isManager(name());
  }

  @Override
  public boolean isProtected() {
    Management management = registry.settings().management;
    return management != null && (ofMember || management.isDedicatedManager(name()));
  }

  @Override
  public boolean readsEveryKey(Args args) {
    return readsEveryKey(args, selector -> selector.databases() == null);
  }

  @Override
  public boolean readsEveryKeyOf(int database, Args args) {
    return readsEveryKey(args, selector -> selector.allowsDatabase(database));
  }

  private boolean readsEveryKey(Args args, Predicate<Selector> coversDatabases) {
    if (unlimited) {
      return true;
    }
    @Nullable CommandSpec spec = registry.rules().table().resolve(args);
    RightsJudge judge = new RightsJudge();
    for (Selector selector : user.selectors()) {
      if (spec != null
          && selector.readsEveryKey()
          && coversDatabases.test(selector)
          && judge.judge(selector, spec, args, RightsJudge.ANY_DATABASE) == Verdict.ALLOWED) {
        return true;
      }
    }
    return false;
  }
}
