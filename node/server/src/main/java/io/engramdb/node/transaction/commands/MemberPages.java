package io.engramdb.node.transaction.commands;

import io.engramdb.node.base.Xxh3;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.transaction.common.Resp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;

/** Reads each member of a set or sorted set once, in pages. */
final class MemberPages {
  /** A table that shrinks during a scan repeats its last bucket, which has far fewer members. */
  private static final int RECENT_MEMBERS = 1024;

  private final Operands operands;
  private final DatabaseKey key;
  private final SequencedSet<Long> recentHashes = new LinkedHashSet<>();
  private byte[] cursor = Numbers.bytes(0);
  private long rank;
  private boolean hasNext = true;

  MemberPages(Operands operands, DatabaseKey key) {
    this.operands = operands;
    this.key = key;
  }

  boolean hasNext() {
    return hasNext;
  }

  /** Reads about that many members. */
  CompletableFuture<MemberScores> next(int count) {
    if (MemberScores.isSorted(operands, key)) {
      RequestBuilder range =
          new RequestBuilder("zrange", key).add(rank).add(rank + count - 1).add("WITHSCORES");
      rank += count;
      hasNext = rank < operands.summary(key).elements();
      return operands.ask(key, range).thenApply(MemberScores::ofPairs);
    }
    if (!operands.isLarge(key)) {
      hasNext = false;
      return operands
          .ask(key, new RequestBuilder("smembers", key))
          .thenApply(reply -> MemberScores.ofSet(RequestBuilder.ofReply(Operands.checked(reply))));
    }
    return operands
        .askShard(key, new RequestBuilder("sscan", key).add(cursor).add("COUNT").add(count))
        .thenApply(this::scanned);
  }

  private MemberScores scanned(byte[] reply) {
    byte[] content = Resp.content(Operands.checked(reply));
    int cursorEnd = EncodedReply.scalarEnd(content, 0);
    cursor = Resp.bulk(Arrays.copyOf(content, cursorEnd));
    hasNext = cursor[0] != '0';
    List<byte[]> names = new ArrayList<>();
    for (byte[] name :
        RequestBuilder.ofReply(Arrays.copyOfRange(content, cursorEnd, content.length))) {
      if (recentHashes.add(Xxh3.hash64(name, name.length))) {
        names.add(name);
      }
      if (recentHashes.size() > RECENT_MEMBERS) {
        recentHashes.removeFirst();
      }
    }
    return MemberScores.ofSet(names);
  }
}
