package io.engramdb.node.search.results;

import io.engramdb.node.command.ReplyWriter;

/**
 * What the coordinator has measured of a search, and the reply of FT.PROFILE in the layout of Redis
 * 8. Shards are not timed separately, so their list is empty.
 *
 * @param totalNanos includes the parsing
 * @param shards how many took part
 */
public record Profile(long parsingNanos, long totalNanos, int shards) {
  private static final double NANOS_PER_MS = 1e6;

  /** Calls {@code writeResults} at the place of the search's own reply. */
  public void reply(ReplyWriter reply, ReplyShape shape, Runnable writeResults) {
    if (shape == ReplyShape.MAPS) {
      reply.map(2);
      reply.simple("Results");
      writeResults.run();
      reply.simple("Profile");
    } else {
      reply.array(2);
      writeResults.run();
    }
    reply.map(2);
    reply.simple("Shards");
    reply.array(0);
    reply.simple("Coordinator");
    reply.map(3);
    reply.simple("Total profile time");
    reply.real((double) totalNanos / NANOS_PER_MS);
    reply.simple("Parsing time");
    reply.real((double) parsingNanos / NANOS_PER_MS);
    reply.simple("Shards queried");
    reply.integer(shards);
  }
}
