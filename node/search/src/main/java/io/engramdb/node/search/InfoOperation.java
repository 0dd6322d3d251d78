package io.engramdb.node.search;

import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.search.live.Answer;
import io.engramdb.node.search.live.IndexStatus;
import io.engramdb.node.search.live.ShardIndexes;
import io.engramdb.node.search.model.Flavor;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** FT.INFO: the definition, and the sum of the shards' statistics. */
record InfoOperation(
    ShardIndexes indexes,
    IndexDefinition index,
    Request request,
    NodeCursors.Counts cursors,
    IndexUsage.Counts usage)
    implements Operation<IndexStatus> {

  @Override
  public CompletableFuture<Answer<IndexStatus>> run(QueryBudget budget) {
    return indexes.statistics(index, budget);
  }

  @Override
  public IndexStatus runInline(ExecutionContext context, QueryBudget budget) {
    return indexes.statisticsInline(index, budget);
  }

  @Override
  public byte[] encode(IndexStatus part, QueryBudget budget) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      part.writeTo(new DataOutputStream(bytes), request.defaults().version());
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return bytes.toByteArray();
  }

  @Override
  public IndexStatus decode(byte[] encoded, QueryBudget budget) {
    try {
      return IndexStatus.readFrom(
          new DataInputStream(new ByteArrayInputStream(encoded)), request.defaults().version());
    } catch (IOException damaged) {
      throw new UncheckedIOException(damaged);
    }
  }

  @Override
  public Reply merge(List<IndexStatus> parts, QueryBudget budget) {
    IndexStatus sum = parts.stream().reduce(IndexStatus::plus).orElseThrow();
    if (request.defaults().flavor() == Flavor.VALKEY) {
      double mostProgress = parts.stream().mapToDouble(IndexStatus::progress).max().orElseThrow();
      return (reply, shape) ->
          new ValkeyInfoReply(reply, shape, index, sum).write(request.args(), mostProgress);
    }
    return (reply, shape) -> new InfoReply(reply, shape).write(index, sum, cursors, usage);
  }
}
