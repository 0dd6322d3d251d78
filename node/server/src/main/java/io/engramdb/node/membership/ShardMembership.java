package io.engramdb.node.membership;

import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.MembershipPort;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.txlog.api.LogMembership;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.MembershipException;
import io.engramdb.txlog.api.MembershipException.Kind;
import io.engramdb.txlog.api.TxLogConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Adds the node's rules to the log's membership changes. Futures fail with {@link
 * MembershipException}.
 *
 * @param members the current members
 */
public record ShardMembership(
    Configuration configuration,
    TxLogConfig identity,
    LogMembership log,
    DurableShard durable,
    ShardStatus status,
    Supplier<List<MemberSetting>> members)
    implements MembershipPort {
  private static final long TRANSFER_TIMEOUT_MS = 10_000;

  @Override
  public CompletableFuture<Boolean> add(String name) {
    if (configuration.members().isEmpty()) {
      // Such a node recreates a lost log, which a member of a larger shard must never do.
      return refused("restart this standalone node with the lines of ENGRAM CONFIG first");
    }

    List<String> lines =
        new ArrayList<>(
            log.members().stream()
                .filter(each -> !each.name().equals(name))
                .map(Member::note)
                .toList());
    log.joining().stream()
        .filter(each -> each.name().equals(name))
        .forEach(each -> lines.add(each.note()));
    try {
      // Rejects a duplicate node id and too many members.

      MemberSetting.parseAll(String.join(";", lines));
    } catch (ConfigException conflict) {
      return refused(String.valueOf(conflict.getMessage()));
    }
    return log.add(name);
  }

  @Override
  public CompletableFuture<Boolean> remove(String name) {
    return name.equals(identity.self()) ? handOver() : log.remove(name);
  }

  /** The primary never removes itself, so a shard always keeps a data node that serves. */
  private CompletableFuture<Boolean> handOver() {
    String self = identity.self();
    List<String> successors =
        log.members().stream()
            .filter(each -> each.role() == Member.Role.DATA && !each.name().equals(self))
            .map(Member::name)
            .toList();
    if (successors.isEmpty()) {
      return refused(self + " is the last data node");
    }
    if (status.peers().stream()
        .filter(peer -> !peer.online())
        .map(peer -> peer.member().name())
        .toList()
        .containsAll(successors)) {
      return refused(self + " is the only data node that is online");
    }
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    Consumer<Boolean> ended =
        transferred ->
            result.completeExceptionally(
                transferred
                    ? new MembershipException(
                        Kind.NOT_LEADER,
                        self + " has handed over; repeat the removal on the new primary")
                    : new MembershipException(Kind.BUSY, self + " could not hand over; try again"));
    if (!durable.handOver(null, TRANSFER_TIMEOUT_MS, ended)) {
      ended.accept(false);
    }
    return result;
  }

  @Override
  public CompletableFuture<Boolean> replace(String lost, String successor) {
    return log.replace(lost, successor);
  }

  @Override
  public CompletableFuture<Boolean> removeShard(String id) {
    CatalogPort catalog = durable.shard().services().catalog();
    return catalog == null ? refused("this node belongs to no cluster") : catalog.removeShard(id);
  }

  @Override
  public List<String> directives() {
    List<String> lines = new ArrayList<>();
    lines.add(idDirective("cluster-id", identity.clusterId()));
    lines.add(idDirective("shard-id", identity.shardId()));
    members.get().forEach(member -> lines.add("shard-member " + member));
    return lines;
  }

  /** A standalone node has its ids only in its log, which stores the first 32 of 40 digits. */
  private String idDirective(String name, UUID stored) {
    String configured = configuration.text(name);
    return name
        + " "
        + (configured.isEmpty() ? stored.toString().replace("-", "") + "0".repeat(8) : configured);
  }

  private static CompletableFuture<Boolean> refused(String message) {
    return CompletableFuture.failedFuture(new MembershipException(Kind.REFUSED, message));
  }
}
