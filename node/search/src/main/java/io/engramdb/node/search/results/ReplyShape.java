package io.engramdb.node.search.results;

import io.engramdb.node.command.ReplyWriter;

/** How results are laid out. RediSearch sends maps in RESP3, where Valkey keeps the arrays. */
public enum ReplyShape {
  ARRAYS,
  MAPS;

  /** The shape that RediSearch would use. */
  public static ReplyShape of(ReplyWriter reply) {
    return reply.protocol() == 3 ? MAPS : ARRAYS;
  }

  /** Begins a map, or a flat array of its names and values. */
  public void beginPairs(ReplyWriter reply, int pairs) {
    if (this == MAPS) {
      reply.map(pairs);
    } else {
      reply.array(2 * pairs);
    }
  }
}
