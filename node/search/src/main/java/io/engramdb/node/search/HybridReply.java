package io.engramdb.node.search;

import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.aggregate.AggregateResult;
import io.engramdb.node.search.results.Profile;
import io.engramdb.node.search.results.ReplyShape;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** RediSearch's replies to FT.HYBRID: pairs of a name and a value, which a profile follows. */
sealed interface HybridReply extends Reply {
  int pairs();

  void writePairs(ReplyWriter reply, ReplyShape shape);

  @Override
  default void write(ReplyWriter reply, ReplyShape shape) {
    shape.beginPairs(reply, pairs());
    writePairs(reply, shape);
  }

  /** In an array, the profile has no name. */
  @Override
  default void writeProfiled(ReplyWriter reply, ReplyShape shape, Profile profile) {
    if (shape == ReplyShape.MAPS) {
      reply.map(pairs() + 1);
      writePairs(reply, shape);
      reply.simple("Profile");
    } else {
      reply.array(2 * pairs() + 1);
      writePairs(reply, shape);
    }
    profile.writeSections(reply, shape);
  }

  private static void writeNoWarnings(ReplyWriter reply) {
    reply.simple("warnings");
    reply.array(0);
  }

  /** The fused ranking. */
  record Rows(AggregateResult result, double elapsedMs) implements HybridReply {
    @Override
    public int pairs() {
      return 4;
    }

    @Override
    public void writePairs(ReplyWriter reply, ReplyShape shape) {
      reply.simple("total_results");
      reply.integer(result.total());
      reply.simple("results");
      result.writeRows(reply, shape);
      writeNoWarnings(reply);
      reply.simple("execution_time");
      reply.real(elapsedMs);
    }
  }

  /** The cursors of both rankings. They are opened when the reply is first written. */
  final class CursorIds implements HybridReply {
    private final Supplier<List<Long>> open;
    private @Nullable List<Long> ids;

    CursorIds(Supplier<List<Long>> open) {
      this.open = open;
    }

    @Override
    public int pairs() {
      return 3;
    }

    @Override
    public void writePairs(ReplyWriter reply, ReplyShape shape) {
      if (ids == null) {
        ids = open.get();
      }
      reply.simple("SEARCH");
      reply.integer(ids.getFirst());
      reply.simple("VSIM");
      reply.integer(ids.getLast());
      writeNoWarnings(reply);
    }
  }
}
