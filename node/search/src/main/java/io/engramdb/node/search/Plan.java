package io.engramdb.node.search;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.search.aggregate.Aggregation;
import io.engramdb.node.search.aggregate.RowStream;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import java.util.Arrays;

/** What parsing a request yields: work for the shards, or the reply itself. */
sealed interface Plan permits Operation, Plan.Constant, Plan.Streamed {

  /** The reply follows from the definition alone. */
  record Constant(Reply reply) implements Plan {}

  /** An aggregation whose cursor computes a page at a time. */
  record Streamed(Aggregation job, Request request, IndexDefinition index) implements Plan {

    /** Starts at the first match. The budget holds the parsed request. */
    RowStream open(boolean readsReplica, QueryBudget planMemory) {
      byte[][] words = new byte[request.args().count()][];
      Arrays.setAll(
          words, word -> word == 1 ? Bytes.utf8(index.name()).array() : request.args().copy(word));
      return job.stream(
          new RowStream.Origin(
              Args.of(words),
              request.defaults(),
              index.fields().size(),
              readsReplica,
              planMemory.reservedBytes()));
    }
  }
}
