package io.engramdb.node.session;

import io.engramdb.node.command.CatalogChange;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.shard.CommandExecutor;
import io.engramdb.node.shard.Outcome;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The gaps that one command or transaction has left in a session's output for replies of the
 * catalog. The output is held back until they are filled. Shard thread only.
 */
@NullMarked
final class CatalogReplies {
  private final ReplyQueue queue;
  private final long origin;
  private final List<Outcome.CatalogCall> calls;

  /** Holds the output from position {@code start}, where the reply writer was at {@code mark}. */
  CatalogReplies(ReplyQueue queue, long start, int mark, List<Outcome.CatalogCall> calls) {
    this.queue = queue;
    this.origin = start - mark;
    this.calls = calls;
    queue.holdFrom(start);
  }

  List<CatalogChange> changes() {
    return calls.stream().map(Outcome.CatalogCall::change).toList();
  }

  /** Inserts the replies, none for a silenced client, and releases the output. */
  void fill(List<CatalogPort.Reply> replies, ReplyWriters writers, int protocol) {
    // Backwards, so that an insertion does not move the remaining gaps.
    for (int i = replies.size() - 1; i >= 0; i--) {
      queue.insert(origin + calls.get(i).replyMark(), encode(replies.get(i), writers, protocol));
    }
    queue.endHold();
  }

  /** Reports the replies to the executor's listener, also if the client has left. */
  static void report(
      List<CatalogPort.Reply> replies,
      ReplyWriters writers,
      CommandExecutor executor,
      ClientState client) {
    for (int i = 0; i < replies.size(); i++) {
      CatalogPort.Reply reply = replies.get(i);
      executor.answeredLater(client, i, () -> encode(reply, writers, client.protocol));
    }
  }

  private static byte[] encode(CatalogPort.Reply reply, ReplyWriters writers, int protocol) {
    ReplyBuffer buffer = new ReplyBuffer();
    reply.writeTo(writers.writer(protocol, buffer));
    return Arrays.copyOfRange(buffer.array(), buffer.start(), buffer.end());
  }
}
