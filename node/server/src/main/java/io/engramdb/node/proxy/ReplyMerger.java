package io.engramdb.node.proxy;

import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.ReplyMerge;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Combines the replies of an operation's parts as its command's {@link ReplyMerge} says. */
@NullMarked
final class ReplyMerger {
  private ReplyMerger() {}

  /**
   * Returns the pieces of the client's reply.
   *
   * @param logEntries how many entries a merged log may have
   * @param partOfKey for each key of a request that was split by slot, the index of its part
   */
  static Iterable<byte[]> merge(
      ReplyMerge merge, List<Request> parts, long logEntries, int[] partOfKey) {
    List<byte[]> error = Replies.firstError(parts);
    if (!error.isEmpty() && merge != ReplyMerge.ANY_SUCCESS) {
      return error;
    }
    return switch (merge) {
      case FIRST -> Replies.of(parts.subList(0, 1));
      case SUM -> Replies.reduce(Replies.of(parts), Long::sum);
      case MINIMUM -> Replies.reduce(Replies.of(parts), Math::min);
      case CONCATENATE -> Replies.concatenate(Replies.collected(parts));
      case CONCATENATE_NON_NULL -> concatenateNonNull(parts);
      case KEY_ORDER -> () -> new MergedValues(Replies.collected(parts), partOfKey);
      case RANDOM -> random(new ArrayList<>(Replies.of(parts)));
      case ANY_SUCCESS -> anySuccess(new ArrayList<>(Replies.of(parts)));
      case SLOW_LOG, RANKING ->
          Replies.newest(Replies.of(parts), logEntries, entry -> entry.get(1));
      case ACL_LOG -> aclLog(Replies.of(parts), logEntries);
      case RUNNING_FUNCTION ->
          Replies.prefer(Replies.of(parts), reply -> Replies.text(reply).contains("duration_ms"));
    };
  }

  private static List<byte[]> concatenateNonNull(List<Request> parts) {
    List<CollectedReply> arrays =
        Replies.collected(parts).stream().filter(reply -> reply.start()[0] == '*').toList();
    return arrays.isEmpty() ? Replies.of(parts.subList(0, 1)) : Replies.concatenate(arrays);
  }

  private static List<byte[]> random(List<byte[]> replies) {
    Collections.shuffle(replies);
    return Replies.prefer(replies, reply -> EncodedReply.lineEnd(reply, 0) < reply.length);
  }

  private static List<byte[]> anySuccess(List<byte[]> replies) {
    replies.sort(Comparator.comparing(EncodedReply::isError));
    return Replies.prefer(replies, reply -> !Replies.text(reply).startsWith("-NOTBUSY"));
  }

  /** ACL LOG RESET replies with OK. */
  private static List<byte[]> aclLog(List<byte[]> replies, long logEntries) {
    return replies.getFirst()[0] == '*'
        ? Replies.newest(replies, logEntries, List::getLast)
        : List.of(replies.getFirst());
  }
}
