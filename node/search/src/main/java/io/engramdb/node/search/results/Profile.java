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
  private static final int FIELDS = 4;

  /** Calls {@code writeResults} at the place of the search's own reply. */
  public void reply(ReplyWriter reply, ReplyShape shape, Runnable writeResults) {
    if (shape == ReplyShape.MAPS) {
      reply.map(2);
      reply.simple("Results");
      writeResults.run();
      reply.simple("Profile");
      writeSections(reply, shape);
    } else {
      reply.array(2);
      writeResults.run();
      reply.array(FIELDS);
      writeFields(reply, /* nested= */ true);
    }
  }

  /** Writes the profile alone, in the layout of Redis 8. */
  public void writeSections(ReplyWriter reply, ReplyShape shape) {
    shape.beginPairs(reply, 2);
    reply.simple("Shards");
    reply.array(0);
    reply.simple("Coordinator");
    shape.beginPairs(reply, FIELDS);
    writeFields(reply, /* nested= */ false);
  }

  private void writeFields(ReplyWriter reply, boolean nested) {
    name(reply, nested, "Total profile time");
    reply.real((double) totalNanos / NANOS_PER_MS);
    name(reply, nested, "Parsing time");
    reply.real((double) parsingNanos / NANOS_PER_MS);
    name(reply, nested, "Execution time");
    reply.real((double) (totalNanos - parsingNanos) / NANOS_PER_MS);
    name(reply, nested, "Shards queried");
    reply.integer(shards);
  }

  private static void name(ReplyWriter reply, boolean nested, String name) {
    if (nested) {
      reply.array(2);
    }
    reply.simple(name);
  }
}
