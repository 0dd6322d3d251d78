package io.engramdb.control.platform;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Why the control plane does not see a primary in every shard. */
public record Outage(Outage.Kind kind, String message) {
  private static final Pattern REFUSAL = Pattern.compile("\\b(WRONGPASS|NOAUTH|NOPERM|DENIED)\\b");
  private static final int MAX_SHARDS_SHOWN = 3;

  /** The causes that need different remedies. */
  public enum Kind {
    STOPPED,
    LOGIN_REFUSED,
    NOT_OBSERVABLE,
    NO_PRIMARY
  }

  /** Returns whether it lasts until somebody acts, so that retrying is useless. */
  public boolean isLasting() {
    return kind == Kind.STOPPED || kind == Kind.LOGIN_REFUSED;
  }

  /** Returns whether the nodes may be serving applications all the same. */
  public boolean hidesState() {
    return kind == Kind.LOGIN_REFUSED || kind == Kind.NOT_OBSERVABLE;
  }

  static Outage of(AdminException failure) {
    return failure.reason() == Reason.UNAUTHENTICATED
            || failure.reason() == Reason.PERMISSION_DENIED
        ? loginRefused(failure.getMessage())
        : new Outage(
            Kind.NOT_OBSERVABLE,
            "The control plane cannot observe the nodes: " + failure.getMessage());
  }

  /** Returns null if every shard has a primary. */
  static @Nullable Outage of(List<Topology.Shard> shards) {
    if (shards.isEmpty()) {
      return new Outage(Kind.NOT_OBSERVABLE, "No node has reported yet.");
    }
    List<Topology.Shard> down = shards.stream().filter(each -> each.primary().isEmpty()).toList();
    for (Topology.Shard shard : down) {
      for (Topology.Member node : shard.dataNodes()) {
        if (REFUSAL.matcher(node.detail()).find()) {
          return loginRefused(node.detail());
        }
      }
    }
    return down.isEmpty()
        ? null
        : new Outage(
            Kind.NO_PRIMARY,
            down.stream()
                .limit(MAX_SHARDS_SHOWN)
                .map(Outage::describe)
                .collect(Collectors.joining(" ")));
  }

  private static String describe(Topology.Shard shard) {
    String members =
        shard.members().stream()
            .filter(member -> !member.online() && !member.detail().isEmpty())
            .map(member -> member.name() + ": " + member.detail())
            .collect(Collectors.joining("; "));
    return "Shard %s has no primary that answers%s."
        .formatted(shard.name(), members.isEmpty() ? "" : " (" + members + ")");
  }

  private static Outage loginRefused(String reply) {
    return new Outage(
        Kind.LOGIN_REFUSED,
        "The nodes have refused the control plane's login ("
            + reply
            + "). They may still serve applications, but no change reaches them until the"
            + " management user is restored.");
  }
}
