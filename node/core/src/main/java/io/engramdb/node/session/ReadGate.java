package io.engramdb.node.session;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.shard.ReadBarrier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Assigns barriers to one connection's linearizable reads. A barrier covers every request that had
 * arrived completely when it was requested, so a pipeline waits once. Shard thread only.
 */
@NullMarked
final class ReadGate {

  private final ReplicaReads reads;
  private final Connection connection;
  private final Runnable resume;
  private @Nullable ReadBarrier barrier;
  private long coveredBytes;

  /** The command count of the request that asked for the barrier. */
  private long requestedBy;

  ReadGate(ReplicaReads reads, Connection connection, Runnable resume) {
    this.reads = reads;
    this.connection = connection;
    this.resume = resume;
  }

  /** Returns the barrier for a request to a replica, or null if it needs none. */
  @Nullable ReadBarrier barrierFor(CommandSpec spec, Args args, ClientState client) {
    if (!reads.appliesTo(spec, client) || !spec.acceptsWords(args.count())) {
      return null;
    }
    // A script that may write is still redirected to the primary.
    client.request.inLinearizableRead = !spec.runsScript() || !spec.mayReplicate(args);
    if (!ReplicaReads.readsData(spec, client)) {
      return null;
    }
    if (barrier == null
        || (requestedBy != client.commandCount && connection.requestEnd() > coveredBytes)) {
      barrier = reads.newBarrier();
      barrier.whenDone(resume);
      coveredBytes = connection.receivedBytes();
      requestedBy = client.commandCount;
    }
    return barrier;
  }
}
