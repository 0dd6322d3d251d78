package io.engramdb.node.server;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.PauseGuard;
import io.engramdb.node.clock.ClockMonitor;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.durability.ReadBarriers;
import io.engramdb.node.durability.RebuildFailover;
import io.engramdb.node.durability.ReplicaProgress;
import io.engramdb.node.durability.RollbackFailover;
import io.engramdb.node.extension.Peers;
import io.engramdb.node.membership.SeatTakeover;
import io.engramdb.node.peer.ClusterNews;
import io.engramdb.node.peer.EndpointExchange;
import io.engramdb.node.peer.LaneFormat;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.peer.SilentMembers;
import io.engramdb.txlog.api.LogStatus;
import io.engramdb.txlog.ratis.RatisTxLog;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Messaging with other nodes, and what this node knows about them.
 *
 * @param memberMessages where to register handlers for messages from members of this shard
 * @param clusterMessages where to register handlers for messages from other shards
 */
record PeerAssembly(
    MessageRouter memberMessages,
    MessageRouter clusterMessages,
    SilentMembers silent,
    EndpointExchange endpoints,
    LogSampler sampler,
    ReplicaProgress progress,
    ReadBarriers barriers,
    ClusterNews news) {

  static PeerAssembly create(ShardContext context, StorageAssembly storage) throws ConfigException {
    RatisTxLog log = storage.log();
    ShardMembers members = storage.members();
    DurableShard durable = storage.durable();
    MessageRouter memberMessages =
        MessageRouter.attach(
            log.messages(), new LaneFormat.Members(version(storage)), context.scheduler());
    durable.connect(memberMessages);
    monitorClocks(context, storage, memberMessages);
    SilentMembers silent =
        new SilentMembers(
            log.messages(),
            members::otherKeepers,
            2L * context.settings().log().electionTimeoutMaxMs(),
            System::nanoTime);
    memberMessages.onMessagingThread(List.of(SilentMembers.TYPE), silent::received);
    MemberSetting self = context.settings().self();
    EndpointExchange endpoints =
        new EndpointExchange(memberMessages, self.name(), members::otherKeepers, System::nanoTime);
    AnnounceSettings.follow(context.scope(), self, endpoints::declare);
    Consumer<LogStatus> takeover = seatTakeover(context, log);
    LogSampler sampler =
        new LogSampler(
            log,
            status -> {
              members.declared(endpoints.known());
              members.follow(log.members(), log.newcomers());
              endpoints.sendIfDue();
              silent.look(status);
              takeover.accept(status);
            });
    log.membership().onChange(sampler::refresh);
    ReplicaProgress progress =
        new ReplicaProgress(
            memberMessages,
            context.scheduler(),
            members::otherDataMembers,
            () -> durable.shard().state().showsData() ? durable.appliedIndex() : -1,
            log::expediteDelivery);
    context.tasks().add(() -> progress.refresh(sampler.newest()));
    durable.chooseSuccessorsBy(progress);
    followIndexRebuilds(context, storage, memberMessages, progress);
    guardLastCopy(context, storage, progress, silent);
    RollbackFailover.install(durable, context.scheduler(), progress, members::otherDataMembers);
    ClusterNews news =
        new ClusterNews(
            log.cluster(), context.configuration().words("cluster-peers"), System::nanoTime);

    followMemory(context, storage, memberMessages);

    ReadBarriers barriers =
        new ReadBarriers(
            durable,
            context.scheduler(),
            memberMessages,
            () -> context.configuration().number("linearizable-read-timeout-ms"));
    return new PeerAssembly(
        memberMessages,
        clusterRouter(context, storage),
        silent,
        endpoints,
        sampler,
        progress,
        barriers,
        news);
  }

  private static void followMemory(
      ShardContext context, StorageAssembly storage, MessageRouter memberMessages) {
    RatisTxLog log = storage.log();
    MemoryLimits memory =
        new MemoryLimits(context.budget(), List.of(log.messages(), log.cluster()));
    context.tasks().add(memory::sample);
    context.scope().followNumber("maxmemory", memory::report);
    SmallestHeap heaps =
        new SmallestHeap(
            context.budget(), memberMessages, storage.members()::otherKeepers, version(storage));
    context.tasks().add(heaps::tick);
  }

  private static void followIndexRebuilds(
      ShardContext context,
      StorageAssembly storage,
      MessageRouter memberMessages,
      ReplicaProgress progress) {
    RebuildFailover rebuilds =
        new RebuildFailover(
            storage.durable(),
            context.scheduler(),
            memberMessages,
            progress,
            storage.members()::otherDataMembers);
    context.tasks().add(rebuilds::tick);
    storage.durable().learnOfIndexing(rebuilds::isRebuilding);
  }

  private static void guardLastCopy(
      ShardContext context,
      StorageAssembly storage,
      ReplicaProgress progress,
      SilentMembers silent) {
    Predicate<String> isUp = member -> !silent.names(true, null).contains(member);
    PauseGuard guard = context.budget().pauseGuard();
    guard.activateWhile(() -> storage.shard().state().leads() && progress.areAllLoading(isUp));
  }

  private static void monitorClocks(
      ShardContext context, StorageAssembly storage, MessageRouter router) {
    Supplier<List<String>> voters =
        () ->
            storage.members().now().members().stream()
                .filter(member -> member.role() != MemberSetting.Role.SNAPSHOTTER)
                .map(MemberSetting::name)
                .toList();
    ClockMonitor monitor =
        new ClockMonitor(
            storage.shard(), context.scheduler(), router, context.settings().self().name(), voters);
    storage.durable().checkPromotions(monitor);
    context.tasks().add(monitor::poll);
    context.metrics().sources().add(monitor.metrics());
  }

  private static Consumer<LogStatus> seatTakeover(ShardContext context, RatisTxLog log) {
    Configuration configuration = context.configuration();
    if (!configuration.flag("log-bootstrap")) {
      return _ -> {};
    }
    long silenceMs = 2L * context.settings().log().electionTimeoutMaxMs();
    return new SeatTakeover(log.membership(), silenceMs, ClusterTrust.isLaneTrusted(configuration))
        ::poll;
  }

  /** The other nodes, for code that asks them questions. */
  Peers asPeers(ShardContext context, StorageAssembly storage, ShardPicture status) {
    return new Peers(
        new Peers.Parts(
            storage.shard(),
            context.scheduler(),
            status.shardId(),
            status,
            status::view,
            context.clusterEnabled(),
            news,
            memberMessages,
            clusterMessages));
  }

  private static MessageRouter clusterRouter(ShardContext context, StorageAssembly storage)
      throws ConfigException {
    LaneFormat format =
        new LaneFormat.Cluster(
            version(storage),
            () -> storage.members().now().self().log().toString(),
            ClusterTrust.secret(context.configuration()),
            ClusterTrust.isLaneTrusted(context.configuration()));
    return MessageRouter.attach(storage.log().cluster(), format, context.scheduler());
  }

  private static Supplier<FeatureVersion> version(StorageAssembly storage) {
    return storage.shard().keyspaces().features()::current;
  }
}
