package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.testing.FreePorts;
import io.engramdb.testing.Tiers;
import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.ProposeResult;
import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.api.TxLog;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.sim.NoticeRecorder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Several members of one shard in this JVM, on real disks and real connections. */
public final class RatisLogCluster implements AutoCloseable {
  private static final String KILOBYTE = "x".repeat(1024);
  private static final long DEADLINE_NS = 30_000_000_000L;
  private static final long POLL_NS = 5_000_000;

  public UUID clusterId = UUID.randomUUID();
  public final UUID shardId = UUID.randomUUID();
  public final List<Member> members = new ArrayList<>();
  public final Map<String, RatisTxLog> logs = new LinkedHashMap<>();
  public final Map<String, NoticeRecorder> heard = new LinkedHashMap<>();

  /** How long each flush of each member took. */
  final Queue<Long> flushesNs = new ConcurrentLinkedQueue<>();

  private final Map<String, long[]> sequences = new LinkedHashMap<>();
  private final Path root;
  Supplier<NoticeRecorder> recorders = NoticeRecorder::new;
  public int timeoutMinMs = 400;
  public int timeoutMaxMs = 800;
  public Consumer<RaftProperties> overrides = properties -> {};

  /** Members are named by the letters of {@code names}, on free ports. */
  public RatisLogCluster(Path root, String names) throws IOException {
    Tiers.requireCluster();
    this.root = root;
    for (String name : names.split("")) {
      members.add(newMember(name, Member.Role.DATA));
    }
  }

  /**
   * A member on a port that was free a moment ago. The port lies below those that the system gives
   * to outgoing connections: one of them could take it while the member is down, which then can't
   * start.
   */
  public static Member newMember(String name, Member.Role role) throws IOException {
    return new Member(name, "127.0.0.1", FreePorts.one(), role);
  }

  public static RaftServer.Division division(RatisTxLog log) {
    return log.division();
  }

  RatisTxLog log(String name) {
    return Objects.requireNonNull(logs.get(name));
  }

  MemberRpc rpc(String name) {
    return (MemberRpc) log(name).server().getServerRpc();
  }

  public Path directory(String name) {
    return root.resolve(name);
  }

  public TxLogConfig config(String name, boolean create) {
    return new TxLogConfig(
        clusterId,
        shardId,
        name,
        members,
        directory(name),
        create,
        timeoutMinMs,
        timeoutMaxMs,
        null);
  }

  /** The configuration of one more member, which asks to be taken in. */
  TxLogConfig joining(Member newcomer) {
    List<Member> all = new ArrayList<>(members);
    all.removeIf(each -> each.name().equals(newcomer.name()));
    all.add(newcomer);
    return new TxLogConfig(
        clusterId,
        shardId,
        newcomer.name(),
        all,
        directory(newcomer.name()),
        true,
        true,
        LogPosition.NONE,
        timeoutMinMs,
        timeoutMaxMs,
        null);
  }

  /** Segments so small that some kilobytes fill several: whole ones can be purged. */
  public RatisLogCluster smallSegments() {
    overrides =
        properties -> {
          RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("16KB"));
          RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("4KB"));
        };
    return this;
  }

  /** Deletes all that a member has on disk; it must not run. */
  void loseDisk(String name) throws IOException {
    try (Stream<Path> files = Files.walk(directory(name))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Elections are far off, but for the first one: members stand when they are told to. */
  void electRarely() {
    // Of the first election only; the others are overridden below.
    timeoutMinMs = 400;
    timeoutMaxMs = 800;
    overrides =
        properties -> {
          RaftServerConfigKeys.Rpc.setRequestTimeout(
              properties, TimeDuration.valueOf(60, TimeUnit.SECONDS));
          RaftServerConfigKeys.Rpc.setTimeoutMin(
              properties, TimeDuration.valueOf(3, TimeUnit.SECONDS));
          RaftServerConfigKeys.Rpc.setTimeoutMax(
              properties, TimeDuration.valueOf(6, TimeUnit.SECONDS));
        };
  }

  /** Tells a member to stand, as its leader would in a transfer. */
  void stand(String candidate, String leader, LogPosition last) throws IOException {
    StartLeaderElectionRequestProto request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(ByteString.copyFromUtf8(leader))
                    .setReplyId(ByteString.copyFromUtf8(candidate))
                    .setRaftGroupId(
                        RaftGroupIdProto.newBuilder()
                            .setId(RaftGroupId.valueOf(shardId).toByteString())))
            .setLeaderLastEntry(
                TermIndexProto.newBuilder().setTerm(last.term()).setIndex(last.index()))
            .build();
    boolean stands =
        logs.get(candidate).server().startLeaderElection(request).getServerReply().getSuccess();
    assertTrue(stands, () -> candidate + " must stand");
  }

  public RatisLogCluster startAll() throws IOException {
    for (Member member : members) {
      start(member.name(), true);
    }
    return this;
  }

  public NoticeRecorder start(String name, boolean create) throws IOException {
    return start(config(name, create));
  }

  public NoticeRecorder start(TxLogConfig config) throws IOException {
    RatisTxLog log = new RatisTxLog(config, flushesNs::add, overrides);
    NoticeRecorder recorder = recorders.get();
    log.start(recorder);
    logs.put(config.self(), log);
    heard.put(config.self(), recorder);
    return recorder;
  }

  public void stop(String name) {
    logs.remove(name).close();
    heard.remove(name);
  }

  /** The member that leads and has told its listener so. */
  public String awaitLeader() {
    String[] found = new String[1];
    await("a leader", () -> (found[0] = leader()) != null);
    return found[0];
  }

  /** The same, while another member may still believe that it leads. */
  public String awaitLeaderBut(String not) {
    String[] found = new String[1];
    await("a leader other than " + not, () -> (found[0] = leaderBut(not)) != null);
    return found[0];
  }

  private String leader() {
    return leaderBut("");
  }

  private String leaderBut(String not) {
    for (Map.Entry<String, RatisTxLog> entry : logs.entrySet()) {
      var status = entry.getValue().status();
      if (!entry.getKey().equals(not)
          && status.leading()
          && heard.get(entry.getKey()).readyTerm() == status.term()) {
        return entry.getKey();
      }
    }
    return null;
  }

  public String other(String... not) {
    return logs.keySet().stream()
        .filter(name -> !List.of(not).contains(name))
        .findFirst()
        .orElseThrow();
  }

  /** Appends in the member's present epoch, with the next sequence number. */
  public LogPosition propose(String name, String text) {
    TxLog.PositionHolder at = new TxLog.PositionHolder();
    assertEquals(ProposeResult.APPENDED, tryPropose(name, text, at));
    return new LogPosition(at.term, at.index);
  }

  /** Appends so many records of a kilobyte, and waits until the last of them is committed. */
  LogPosition write(String leader, int count) {
    LogPosition last = null;
    for (int i = 0; i < count; i++) {
      last = propose(leader, KILOBYTE);
    }
    awaitCommitted(leader, last);
    return last;
  }

  public ProposeResult tryPropose(String name, String text, TxLog.PositionHolder at) {
    long term = heard.get(name).readyTerm();
    long[] sequence = sequences.computeIfAbsent(name + term + heard.get(name), k -> new long[1]);
    ProposeResult result = propose(name, term, ++sequence[0], text, at);
    return result;
  }

  public ProposeResult propose(
      String name, long epoch, long sequence, String text, TxLog.PositionHolder at) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return logs.get(name).propose(epoch, sequence, RecordKind.DATA, bytes, 0, bytes.length, at);
  }

  public void awaitCommitted(String name, LogPosition position) {
    await(
        name + " to hear " + position,
        () -> heard.get(name).positions().contains(position.toString()));
  }

  public void awaitCommittedEverywhere(LogPosition position) {
    for (String name : logs.keySet()) {
      awaitCommitted(name, position);
    }
  }

  public static void await(String what, BooleanSupplier condition) {
    long deadline = System.nanoTime() + DEADLINE_NS;
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, () -> "waited in vain for " + what);
      LockSupport.parkNanos(POLL_NS);
    }
  }

  @Override
  public void close() {
    logs.values().parallelStream().forEach(RatisTxLog::close);
  }
}
