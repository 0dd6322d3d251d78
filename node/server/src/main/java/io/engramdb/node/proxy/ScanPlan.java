package io.engramdb.node.proxy;

import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.commands.ScanCursor;
import java.util.List;

/**
 * Scans the shards one after the other, with cursors that every endpoint understands.
 *
 * <p>From the highest bit: checksum (19 bits), shard (10), bucket position (24). These 53 bits fit
 * a JavaScript number. The checksum covers the slot map and the epoch of the current shard. If it
 * no longer matches, the scan starts over, which repeats keys but misses none.
 */
final class ScanPlan implements Plan {
  private static final int SHARD_BITS = 10;
  private static final int CHECKSUM_BITS = 19;

  private final long cursor;
  private List<Route> shards = List.of();
  private int shard;

  ScanPlan(long cursor) {
    this.cursor = cursor;
  }

  @Override
  public List<Request> split(Operation operation, Routes routes) {
    if (!routes.complete) {
      return List.of(new Request(operation, Request.NOWHERE));
    }
    shards = routes.serving;
    shard = (int) (cursor >>> ScanCursor.POSITION_BITS) & ((1 << SHARD_BITS) - 1);
    long position = ScanCursor.positionOf(cursor);
    if (shard >= shards.size() || cursor != encode(shard, position)) {
      shard = 0;
      position = 0;
    }
    List<byte[]> words = Words.list(operation.args, 0);
    words.set(1, Words.of(ScanCursor.verified(position)));
    Request part = Request.toShard(operation, shards.get(shard), true);
    part.rewritten = Words.args(words);
    return List.of(part);
  }

  private long encode(int index, long position) {
    long hash = shards.get(index).epoch();
    for (Route route : shards) {
      hash =
          Route.mix(Route.mix(hash, route.shard().hashCode()), route.slots().toString().hashCode());
    }
    long checksum = hash >>> (Long.SIZE - CHECKSUM_BITS);
    return (((checksum << SHARD_BITS) | index) << ScanCursor.POSITION_BITS) | position;
  }

  @Override
  public List<byte[]> merge(List<Request> parts) {
    if (parts.getFirst().failed) {
      return Replies.of(parts);
    }
    CollectedReply page = Replies.collected(parts).getFirst();
    byte[] reply = page.start();
    int digits = EncodedReply.lineEnd(reply, EncodedReply.lineEnd(reply, 0));
    int keys = EncodedReply.lineEnd(reply, digits);
    long position = ScanCursor.positionOf(Numbers.parseLong(reply, digits, keys - digits - 2));
    int nextShard = position == 0 ? shard + 1 : shard;
    String next = Long.toString(nextShard == shards.size() ? 0 : encode(nextShard, position));
    List<byte[]> pieces = page.piecesFrom(keys);
    pieces.addFirst(Words.of("*2\r\n$" + next.length() + "\r\n" + next + "\r\n"));
    return pieces;
  }
}
