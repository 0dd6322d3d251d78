package io.engramdb.node.search;

import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.results.Profile;
import io.engramdb.node.search.results.ReplyShape;

/** A finished result. It is written on the shard thread, possibly more than once. */
@FunctionalInterface
interface Reply {
  void write(ReplyWriter reply, ReplyShape shape);

  /** Writes the reply of FT.PROFILE instead. */
  default void writeProfiled(ReplyWriter reply, ReplyShape shape, Profile profile) {
    profile.reply(reply, shape, () -> write(reply, shape));
  }
}
