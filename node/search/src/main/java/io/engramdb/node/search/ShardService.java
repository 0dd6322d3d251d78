package io.engramdb.node.search;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.resp.Resp2ReplyWriter;
import io.engramdb.node.resp.Resp3ReplyWriter;
import io.engramdb.node.resp.RespReplyWriter;
import io.engramdb.node.search.Parts.Freshness;
import io.engramdb.node.search.definitions.Definitions;
import io.engramdb.node.search.fanout.DeniedException;
import io.engramdb.node.search.fanout.EncodedPart;
import io.engramdb.node.search.fanout.PartServer;
import io.engramdb.node.search.fanout.RetryException;
import io.engramdb.node.search.fanout.v1.PartRequest;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.results.ReplyShape;
import io.engramdb.node.security.PrefixCheck;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/** Computes this shard's part for a coordinator on another node. Shard thread only. */
record ShardService(SearchNode node) implements PartServer.Handler {
  /** A buffer that doubles, and its content. */
  private static final int ENCODING_COPIES = 3;

  @Override
  public CompletableFuture<EncodedPart> run(PartRequest message, QueryBudget budget) {
    if (message.hasSeries()) {
      return new SeriesQueries(node).serve(message, budget);
    }
    Request request = Request.of(message);
    if (request.concernsCursor()) {
      return useCursor(request, message, budget);
    }
    if (!node.state().showsData()) {
      throw new RetryException("their shard is changing its primary or loading");
    }
    IndexDefinition index = node.definitions().find(request.indexName());
    if (index == null
        || Definitions.fingerprint(index) != message.getDefinition()
        || node.definitions().isUncommitted(request.indexName())) {
      throw new RetryException("their shard has another definition of the index");
    }
    checkPermission(request, index);
    if (Planner.parse(node, request, index, budget) instanceof Operation<?> operation) {
      return run(operation, budget);
    }
    throw SearchErrors.unsupported("this kind of search request");
  }

  @Override
  public RuntimeException failedToStart(PartRequest message, RuntimeException failure) {
    return message.hasSeries() ? new SeriesQueries(node).failedToStart(failure) : failure;
  }

  /** Users from configuration files may differ between nodes, and a replica's may be outdated. */
  private void checkPermission(Request request, IndexDefinition index) {
    String user = request.user();
    Bytes denied =
        user == null
            ? null
            : PrefixCheck.findDenied(
                node.host().users(), user, request.args(), index.prefixes(), request.access());
    if (denied != null) {
      throw new DeniedException(denied);
    }
  }

  private CompletableFuture<EncodedPart> useCursor(
      Request request, PartRequest message, QueryBudget budget) {
    IndexDefinition index = node.definitions().find(request.indexName());
    if (index != null) {
      checkPermission(request, index);
    }
    return new CursorUse(node, CursorRequest.parse(request), index)
        .start(bytes -> budget.reserve(ENCODING_COPIES * bytes))
        .thenApply(reply -> encode(reply, message));
  }

  private static EncodedPart encode(Reply reply, PartRequest message) {
    ReplyBuffer buffer = new ReplyBuffer();
    RespReplyWriter writer =
        message.getProtocol() == 3 ? new Resp3ReplyWriter() : new Resp2ReplyWriter();
    writer.target(buffer);
    reply.write(writer, message.getMaps() ? ReplyShape.MAPS : ReplyShape.ARRAYS);
    return new EncodedPart(SlotSet.NONE, Arrays.copyOf(buffer.array(), buffer.end()));
  }

  private <P> CompletableFuture<EncodedPart> run(Operation<P> operation, QueryBudget budget) {
    return Parts.runHere(node, operation, Freshness.PRIMARY, budget)
        .thenCompose(
            part ->
                node.compute(
                    budget,
                    () -> new EncodedPart(part.slots(), operation.encode(part.value(), budget))));
  }
}
