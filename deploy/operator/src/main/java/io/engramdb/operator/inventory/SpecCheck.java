package io.engramdb.operator.inventory;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.api.Names;
import io.engramdb.operator.task.PrepareCommand;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.retention.SnapshotWindow;
import java.nio.file.Path;
import java.time.format.DateTimeParseException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The checks of a spec that the CRD's schema cannot express. Fails with INVALID_ARGUMENT. */
public final class SpecCheck {
  private static final long MIN_STORAGE_BYTES = 512L << 20;
  static final String OBJECT_NAME = "[a-z0-9][-a-z0-9.]{0,252}";
  private static final Pattern PASSWORD_RULE =
      Pattern.compile("(?i)(^|\\s)([<>#!]|(nopass|resetpass|reset)(\\s|$))");

  private SpecCheck() {}

  public static void values(ClusterSpec spec) {
    long flashBytes = NodeSize.of(spec, Defaults.ORIGINAL).flashBytes();
    if (flashBytes > 0) {
      Parameters.canonical("flash-size", Long.toString(flashBytes));
    }
    require(
        NodeSize.bytes("size.storage", spec.size().storage()) >= MIN_STORAGE_BYTES,
        "size.storage must be at least 512Mi");
    matches("size.cpu", String.valueOf(spec.size().cpu().getValue()), "\\d{1,7}(m|\\.\\d{1,3})?");
    matches("image", spec.image(), "[\\w./:@\\[\\]-]*");
    spec.zones().forEach(zone -> matches("zones", zone, "[\\w.-]{1,63}"));
    require(Set.copyOf(spec.zones()).size() == spec.zones().size(), "zones has a duplicate");
    spec.tls()
        .extraNames()
        .forEach(host -> matches("tls.extraNames", host, "(\\*\\.)?[\\w.:-]{1,253}"));
    matches("tls.secret", spec.tls().secret(), "|" + OBJECT_NAME);
    matches("tls.clusterCaSecret", spec.tls().clusterCaSecret(), "|" + OBJECT_NAME);
    require(
        spec.tls().clusterCaSecret().isEmpty()
            || (spec.tls().enabled() && !spec.tls().secret().isEmpty()),
        "tls.clusterCaSecret needs tls.secret; a generated authority signs only members anyway");
    Optional.ofNullable(spec.encryption())
        .ifPresent(keys -> matches("encryption.keySecret", keys.keySecret(), OBJECT_NAME));
    require(
        spec.pod().userIds().matches("|Fixed|Platform"), "pod.userIds must be Fixed or Platform");
    Optional.ofNullable(spec.autoscaling()).ifPresent(limits -> limits.policy(spec.shards()));
    network(spec.network());
    Parameters.of(spec, Defaults.ORIGINAL).checkTogether();
    users(spec.users());
    ClusterSpec.Backup backup = spec.backup();
    if (backup != null) {
      store("backup", backup.store(), backup.access());
      window(backup.window());
    }
    Optional.ofNullable(spec.restore()).ifPresent(SpecCheck::restore);
  }

  /** Refuses the changes that a cluster with data cannot follow. */
  public static void change(ClusterSpec from, ClusterSpec to) {
    require(
        from.tls().enabled().equals(to.tls().enabled())
            && from.tls().secret().equals(to.tls().secret()),
        "tls.enabled and tls.secret cannot change");
    require(
        to.restore() == null || Objects.equals(from.restore(), to.restore()),
        "restore needs a new cluster, but this name has volumes with data; use another name");
  }

  private static void network(ClusterSpec.Network network) {
    String type = network.endpointServiceType();
    matches("network.endpointServiceType", type, "ClusterIP|NodePort|LoadBalancer");
    require(
        network.externalTrafficPolicy().matches("|Local|Cluster"),
        "network.externalTrafficPolicy must be Local or Cluster");
    require(
        network.externalTrafficPolicy().isEmpty() || !type.equals("ClusterIP"),
        "network.externalTrafficPolicy needs endpointServiceType NodePort or LoadBalancer");
    require(
        network.loadBalancerSourceRanges().isEmpty() || type.equals("LoadBalancer"),
        "network.loadBalancerSourceRanges needs endpointServiceType LoadBalancer");
    network
        .loadBalancerSourceRanges()
        .forEach(
            range -> matches("network.loadBalancerSourceRanges", range, "[\\p{XDigit}.:]+/\\d+"));
  }

  private static void window(String text) {
    try {
      if (!text.isEmpty()) {
        SnapshotWindow.parse(text);
      }
    } catch (IllegalArgumentException e) {
      throw new AdminException(Reason.INVALID_ARGUMENT, "backup.window", e);
    }
  }

  private static void users(List<ClusterSpec.User> users) {
    Set<String> names = new HashSet<>(Set.of(Names.ADMIN_USER));
    for (ClusterSpec.User user : users) {
      matches("users.name", user.name(), "[^\\s\\p{Cntrl}]{1,128}");
      matches("users.secret", user.secret(), OBJECT_NAME);
      require(names.add(user.name()), "users: " + user.name() + " is reserved or listed twice");
      require(
          !PASSWORD_RULE.matcher(user.rules()).find(),
          "users: the rules of " + user.name() + " must not set or reset passwords");
    }
  }

  private static void restore(ClusterSpec.Restore restore) {
    require(!restore.from().isEmpty(), "restore.from is empty");
    restore.from().forEach(url -> store("restore", url, restore.access()));
    require(
        restore.time().isEmpty() || restore.snapshot().isEmpty(),
        "restore.time excludes restore.snapshot");
    require(
        restore.from().size() == 1 || (restore.time() + restore.snapshot()).isEmpty(),
        "restore.time and restore.snapshot need a single store");
    try {
      PrepareCommand.target(restore.time());
    } catch (DateTimeParseException | ArithmeticException e) {
      throw new AdminException(
          Reason.INVALID_ARGUMENT, "restore.time must be newest or like 2026-11-22T09:15:00Z", e);
    }
  }

  private static void store(String field, String text, ClusterSpec.StoreAccess access) {
    matches(field, text, "\\P{Cntrl}+");
    try {
      StoreUrl url = StoreUrl.parse(text);
      if (field.equals("backup")) {
        url.requireFitForBackups();
      }
      require(
          url.option(StoreUrl.KEY_FILE) == null,
          field + ": use access.keySecret instead of key-file");
      require(
          !url.scheme().equals(StoreUrl.FILE)
              || (!access.volumeClaim().isEmpty()
                  && access.mountPath().startsWith("/")
                  && Path.of(url.place()).normalize().startsWith(access.mountPath())),
          field + ": a file: store needs access.volumeClaim and a path under access.mountPath");
    } catch (IllegalArgumentException e) {
      throw new AdminException(Reason.INVALID_ARGUMENT, field, e);
    }
  }

  static void matches(String field, String value, String pattern) {
    require(value.matches(pattern), field + " has the invalid value '" + value + "'");
  }

  static void require(boolean condition, String rule) {
    if (!condition) {
      throw new AdminException(Reason.INVALID_ARGUMENT, rule);
    }
  }
}
