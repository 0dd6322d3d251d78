package io.engramdb.node.security;

import io.engramdb.node.command.Management;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** What the configuration says about users and their rights. Any thread. */
public final class AclSettings {

  /** The directive {@code acl-pubsub-default}: whether new users may use every channel. */
  public volatile boolean everyChannel;

  /** The directive {@code acllog-max-len}. */
  public volatile int maxLogEntries = 128;

  /** The directive {@code aclfile}; empty for none. */
  public volatile String file = "";

  /** The directive {@code sentinel-auth}. */
  public volatile boolean sentinelAuth;

  /** The directive {@code async-users}. */
  public volatile Set<String> asyncUsers = Set.of();

  /** The directives {@code managed-by-*}; null unless the cluster is managed. */
  public volatile @Nullable Management management;

  /** Whether CONFIG SET requirepass changes the default user through the catalog. */
  public volatile BooleanSupplier catalogSetsPassword = () -> false;
}
