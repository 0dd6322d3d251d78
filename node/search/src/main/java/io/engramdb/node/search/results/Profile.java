package io.engramdb.node.search.results;

import io.engramdb.node.command.ReplyWriter;

/**
 * What the coordinator has measured of a search, and the reply of FT.PROFILE. As maps, it has the
 * layout of Redis 8, with an empty list of shards because they are not timed separately. As arrays,
 * it is a list of pairs: GLIDE accepts only numbers in them, and node-redis 4 needs at least four.
 *
 * @param totalNanos includes the parsing
 * @param shards how many took part
 */
public record Profile(long parsingNanos, long totalNanos, int shards) {
  private static final double NANOS_PER_MS = 1e6;

  /** Calls {@code writeResults} at the place of the search's own reply. */
  public void reply(ReplyWriter reply, ReplyShape shape, Runnable writeResults) {
    boolean maps = shape == ReplyShape.MAPS;
    if (maps) {
      reply.map(2);
      reply.simple("Results");
      writeResults.run();
      reply.simple("Profile");
      reply.map(2);
      reply.simple("Shards");
      reply.array(0);
      reply.simple("Coordinator");
      reply.map(4);
    } else {
      reply.array(2);
      writeResults.run();
      reply.array(4);
    }
    name(reply, maps, "Total profile time");
    reply.real((double) totalNanos / NANOS_PER_MS);
    name(reply, maps, "Parsing time");
    reply.real((double) parsingNanos / NANOS_PER_MS);
    name(reply, maps, "Execution time");
    reply.real((double) (totalNanos - parsingNanos) / NANOS_PER_MS);
    name(reply, maps, "Shards queried");
    reply.integer(shards);
  }

  private static void name(ReplyWriter reply, boolean inMap, String name) {
    if (!inMap) {
      reply.array(2);
    }
    reply.simple(name);
  }
}
