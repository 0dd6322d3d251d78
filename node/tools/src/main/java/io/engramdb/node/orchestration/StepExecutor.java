package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** Executes steps. After a crash between any two calls here, the next plan has the rest. */
record StepExecutor(Provisioner provisioner, ClusterAccess access) {

  /**
   * A member continues an operation after its call times out. Short calls let the reconciler
   * restart crashed members during a long copy.
   */
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

  void execute(Step step, List<ShardView> shards) {
    Function<String, ObservedMember> primary =
        name -> ShardView.named(shards, name).observed().requirePrimary();
    switch (step) {
      case Step.Wait _ -> {}
      case Step.StartMembers start -> provisioner.start(start.members());
      case Step.RestartNode restart -> provisioner.restart(restart.node());
      case Step.TransferLeadership transfer ->
          access.failover(primary.apply(transfer.shard()), transfer.target(), CALL_TIMEOUT);
      case Step.CreateMember create ->
          provisioner.start(List.of(provisioner.createMember(create.shard(), create.position())));
      case Step.CreateSuccessor create ->
          provisioner.start(List.of(provisioner.createSuccessor(create.member())));
      case Step.AddMember add -> {
        access.addMember(primary.apply(add.shard()), add.member(), CALL_TIMEOUT);
        provisioner.setPhase(add.member(), Phase.ACTIVE);
      }
      case Step.ReplaceMember replace -> {
        // Forced, because the lost member is stopped but may still count as online.
        access.replaceMember(
            primary.apply(replace.shard()), replace.lost(), replace.member(), true, CALL_TIMEOUT);
        provisioner.setPhase(replace.member(), Phase.ACTIVE);
      }
      case Step.RemoveMember remove -> {
        provisioner.setPhase(remove.member(), Phase.LEAVING);
        access.removeMember(primary.apply(remove.shard()), remove.member(), CALL_TIMEOUT);
        provisioner.deleteMember(remove.member());
      }
      case Step.CreateShard _ -> provisioner.start(provisioner.createShard());
      case Step.ActivateShard activate -> provisioner.activateShard(activate.shard());
      case Step.ResizeShard resize -> provisioner.resizeShard(resize.shard());
      case Step.MoveSlots move ->
          access.importSlots(primary.apply(move.to()), move.slots(), CALL_TIMEOUT);
      case Step.RetireShard retire -> provisioner.retireShard(retire.shard());
      case Step.RemoveShard remove -> {
        ShardView shard = ShardView.named(shards, remove.shard());
        if (shard.phase() != Phase.DELETING) {
          requireNoReaders(shard);
          unregister(shard.provisioned().id(), shards);
        }
        provisioner.deleteShard(remove.shard());
      }
    }
  }

  /** Without an archive, the changes in a shard's log end with the shard. */
  private static void requireNoReaders(ShardView shard) {
    if (shard.observed().members().stream().anyMatch(m -> m.answer().getAwaitedReaders() > 0)) {
      throw new AdminException(Reason.BUSY, "consumers are still reading its changes");
    }
  }

  private void unregister(String id, List<ShardView> shards) {
    ShardView home =
        shards.stream()
            .filter(ShardView::isHome)
            .findFirst()
            .orElseThrow(
                () -> new AdminException(Reason.UNAVAILABLE, "the home shard has no primary"));
    access.removeShard(home.observed().requirePrimary(), id, CALL_TIMEOUT);
    // The home shard knows slots only from announcements. The shard's own log is the authority.
    if (!access.observeDataNodes().shard(id).isDrained()) {
      throw new AdminException(Reason.BUSY, "the shard has not confirmed that it is empty");
    }
  }
}
