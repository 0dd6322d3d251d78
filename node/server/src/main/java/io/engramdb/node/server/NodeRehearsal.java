package io.engramdb.node.server;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.rehearsal.RehearsalHost;
import io.engramdb.node.rehearsal.ReplicaRehearsal;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Connects a {@link ReplicaRehearsal} to this process. */
@NullMarked
final class NodeRehearsal implements RehearsalHost {
  /** Several shares, so that a scratch member leaves the process's OOM score alone. */
  private static final int SHARES = 3;

  private static final long SHARE_BYTES = 128L << 20;

  private final NodeRuntime node;

  NodeRehearsal(NodeRuntime node) {
    this.node = node;
  }

  static void start(NodeRuntime node) {
    ReplicaRehearsal.start(new NodeRehearsal(node), node.replicas().request);
  }

  @Override
  public @Nullable Configuration replica() {
    return node.replicas().replica();
  }

  @Override
  public Member newMember(List<String> flags, Consumer<Throwable> onFailure)
      throws ConfigException {
    return new ScratchMember(
        new DataMember(
            ServerArguments.load(node.features(), flags, Map.of()),
            new NodeRuntime(SHARES, SHARES * SHARE_BYTES, node.features()),
            new ScratchExit(onFailure)));
  }

  private record ScratchExit(Consumer<Throwable> onFailure) implements MemberExit {
    @Override
    public void stopped() {
      onFailure.accept(new IOException("a scratch member has stopped"));
    }

    @Override
    public void logFailed(int exitCode, Throwable cause) {
      onFailure.accept(cause);
    }
  }

  private record ScratchMember(DataMember member) implements Member {
    @Override
    public void start() throws ConfigException, IOException {
      member.start();
    }

    @Override
    public void stopListening() {
      ShardRuntime shard = member.shard();
      if (shard != null) {
        shard.stopListening();
      }
    }

    @Override
    public void close() {
      member.close();
    }
  }
}
