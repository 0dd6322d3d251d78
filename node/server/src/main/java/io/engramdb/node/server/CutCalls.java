package io.engramdb.node.server;

import io.engramdb.node.backup.cut.CutMember;
import io.engramdb.node.backup.cut.CutPeers;
import io.engramdb.node.backup.cut.DailyCut;
import io.engramdb.node.backup.v1.CutReply;
import io.engramdb.node.backup.v1.CutRequest;
import io.engramdb.node.extension.Peers;
import io.engramdb.node.extension.PrimaryCall;
import io.engramdb.node.peer.CallType;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Carries the rounds of daily snapshots over a node's peer calls. */
@NullMarked
final class CutCalls implements CutPeers {
  private static final CallType<CutRequest, CutReply> PRIMARY =
      new CallType<>("backup.primary", CutRequest.parser(), CutReply.parser());
  private static final CallType<CutRequest, CutReply> MEMBER =
      new CallType<>("backup.member", CutRequest.parser(), CutReply.parser());

  private final Peers peers;
  private final Supplier<LogSettings> settings;
  private @Nullable PrimaryCall<CutRequest, CutReply> primaries;
  private @Nullable CutMember self;

  CutCalls(Peers peers, Supplier<LogSettings> settings) {
    this.peers = peers;
    this.settings = settings;
  }

  /** Call it once, before the log starts. */
  void serve(DailyCut cut) {
    self = cut.member;
    primaries = peers.serve(PRIMARY, cut.primary::handle);
    peers.members().serve(MEMBER, request -> cut.member.handle(request.body()));
  }

  @Override
  public String ownShard() {
    return peers.shardId();
  }

  @Override
  public List<String> shards() {
    return List.copyOf(peers.slotOwners().keySet());
  }

  @Override
  public List<String> members() {
    return settings.get().keepers().stream().sorted(Comparator.comparing(this::isSelf)).toList();
  }

  private boolean isSelf(String member) {
    return member.equals(settings.get().self().name());
  }

  @Override
  public CompletableFuture<CutReply> callPrimary(String shard, CutRequest request, long timeoutMs) {
    return Objects.requireNonNull(primaries).call(shard, request, timeoutMs);
  }

  @Override
  public CompletableFuture<CutReply> callMember(String member, CutRequest request, long timeoutMs) {
    return isSelf(member)
        ? Objects.requireNonNull(self).handle(request)
        : peers.members().call(member, MEMBER, request, timeoutMs);
  }
}
