package io.engramdb.node.peer;

import io.engramdb.node.peer.v1.AdvanceIndex;
import io.engramdb.node.peer.v1.BarrierAnswer;
import io.engramdb.node.peer.v1.BarrierQuery;
import io.engramdb.node.peer.v1.CommitQuery;
import io.engramdb.node.peer.v1.CommitReport;
import io.engramdb.node.peer.v1.EndpointDeclaration;
import io.engramdb.node.peer.v1.HeapReport;
import io.engramdb.node.peer.v1.IndexState;
import io.engramdb.node.peer.v1.LogSpace;
import io.engramdb.node.peer.v1.ProgressQuery;
import io.engramdb.node.peer.v1.ProgressReport;
import org.jspecify.annotations.NullMarked;

/** The types of the messages in {@code shard.proto}. A feature declares its own types itself. */
@NullMarked
public final class ShardMessages {
  public static final MessageType<BarrierQuery> BARRIER_QUERY =
      new MessageType<>("barrier.query", BarrierQuery.parser());
  public static final MessageType<BarrierAnswer> BARRIER_ANSWER =
      new MessageType<>("barrier.answer", BarrierAnswer.parser());
  public static final MessageType<ProgressQuery> PROGRESS_QUERY =
      new MessageType<>("progress.query", ProgressQuery.parser());
  public static final MessageType<ProgressReport> PROGRESS_REPORT =
      new MessageType<>("progress.report", ProgressReport.parser());
  public static final MessageType<IndexState> INDEX_STATE =
      new MessageType<>("index.state", IndexState.parser());
  public static final MessageType<CommitQuery> COMMIT_QUERY =
      new MessageType<>("commit.query", CommitQuery.parser());
  public static final MessageType<CommitReport> COMMIT_REPORT =
      new MessageType<>("commit.report", CommitReport.parser());
  public static final MessageType<EndpointDeclaration> ENDPOINTS =
      new MessageType<>("endpoints", EndpointDeclaration.parser());
  public static final MessageType<LogSpace> LOG_SPACE =
      new MessageType<>("log.space", LogSpace.parser());
  public static final MessageType<HeapReport> HEAP_REPORT =
      new MessageType<>("heap.report", HeapReport.parser());
  public static final MessageType<AdvanceIndex> ADVANCE_INDEX =
      new MessageType<>("log.advance", AdvanceIndex.parser());

  private ShardMessages() {}
}
