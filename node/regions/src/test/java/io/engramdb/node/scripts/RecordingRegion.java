package io.engramdb.node.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.KeyspaceValidator;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.OperationSink;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.operations.Recorder;
import io.engramdb.node.shard.OperationRunner;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A shard that collects its operations and runs those of others, without a journal. */
@NullMarked
final class RecordingRegion implements OperationSink {
  final TestShard shard;
  final Recorder recorder;
  FeatureVersion groupVersion = FeatureVersion.LATEST;

  private final int id;
  private final OperationRunner runner;
  private final List<Operation> recorded = new ArrayList<>();
  private final Set<String> announced = new HashSet<>();
  private int counter;

  RecordingRegion(int id, long nowMs) {
    this(id, new TestShard(2, nowMs, id));
  }

  /** See {@link TestShard#successor}. */
  RecordingRegion successor(long nowMs) {
    return new RecordingRegion(id, shard.successor(nowMs, id));
  }

  private RecordingRegion(int id, TestShard shard) {
    this.id = id;
    this.shard = shard;
    shard.keyspaces().features().set(FeatureVersion.LATEST);
    recorder = new Recorder(shard.shard().forFeatures(), id, this);
    shard.shard().recordOperations(recorder);
    runner = OperationRunner.live(shard.shard());
  }

  @Override
  public void beforeChange(int database, byte[] key, @Nullable List<byte[]> members) {
    announced.add(describe(database, key, members));
  }

  @Override
  public boolean beforeRemoval(
      int database, byte[] key, @Nullable List<byte[]> members, long remainingBytes) {
    beforeChange(database, key, members);
    return true;
  }

  private static String describe(int database, byte[] key, @Nullable List<byte[]> members) {
    return database + " " + text(key) + " " + (members == null ? "whole" : texts(members));
  }

  static List<String> texts(List<byte[]> words) {
    return words.stream().map(RecordingRegion::text).toList();
  }

  private static String text(byte[] word) {
    return new String(word, ISO_8859_1);
  }

  @Override
  public FeatureVersion groupVersion() {
    return groupVersion;
  }

  @Override
  public Stamp nextStamp() {
    return new Stamp(shard.shard().nowMs(), ++counter, id);
  }

  @Override
  public Stamp reserveStamps(int count) {
    Stamp first = nextStamp();
    counter += count;
    return first;
  }

  @Override
  public void record(Operation operation) {
    if (!operation.isPut() && !operation.isGroupUpdate() && !operation.isSweep()) {
      String base = describe(operation.database(), operation.key(), operation.members());
      assertTrue(announced.contains(base), () -> "no base was saved for " + operation);
    }
    recorded.add(Operation.decode(operation.database(), operation.key(), operation.body()));
  }

  /** Runs and commits a client's request, and returns the reply in the notation of scripts. */
  String ask(String request) {
    String reply = shard.execute(TestShard.args(Words.split(request))).toString();
    shard.commit();
    return reply;
  }

  /** The operations since the last call. */
  List<Operation> take() {
    List<Operation> taken = List.copyOf(recorded);
    recorded.clear();
    announced.clear();
    return taken;
  }

  /** The commands of {@link #take}, one per line. */
  String takeCommands() {
    return take().stream()
        .map(Operation::command)
        .map(args -> Words.join(IntStream.range(0, args.count()).mapToObj(args::text).toList()))
        .collect(Collectors.joining("\n"));
  }

  /** Runs operations in this order, and returns their effects. */
  List<String> apply(List<Operation> operations) {
    shard.shard().beginTurn();
    for (Operation operation : operations) {
      runner.run(operation.database(), operation.command(), operation.stamp().ms());
    }
    return shard.commit();
  }

  /** Runs commands as if they were operations, and returns their effects. */
  List<String> run(List<byte[][]> commands) {
    shard.shard().beginTurn();
    commands.forEach(words -> runner.run(0, Args.of(words), shard.nowMs()));
    return shard.commit();
  }

  /** Removes what has expired at this time. */
  void expire(long timeMs) {
    Keyspaces keyspaces = shard.keyspaces();
    shard.shard().beginTurn();
    keyspaces.beginCommand(timeMs, ExpiryMode.PRIMARY, false);
    for (int database = 0; database < keyspaces.count(); database++) {
      keyspaces.database(database).expireDue(Integer.MAX_VALUE);
    }
    keyspaces.endCommand();
    shard.commit();
  }

  /**
   * What must be equal in all regions at this time. That excludes all of a stream but its entries,
   * and the sign of a score of zero, which only large sorted sets keep.
   */
  String data(long timeMs) {
    expire(timeMs);
    return KeyspaceText.of(shard.keyspaces())
        .lines()
        .filter(line -> !line.startsWith("  "))
        .map(line -> line.contains(" last ") ? line.substring(0, line.lastIndexOf(" last ")) : line)
        .collect(Collectors.joining("\n"))
        .replace("\" -0.0", "\" 0.0");
  }

  void checkReplica() {
    shard.commit();
    KeyspaceValidator.validate(shard.keyspaces());
    assertEquals(KeyspaceText.of(shard.keyspaces()), KeyspaceText.of(shard.replayed()));
  }
}
