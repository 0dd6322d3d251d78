package io.engramdb.node.transaction.commands;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.Routing;
import io.engramdb.node.commands.ScanCursor;
import io.engramdb.node.transaction.common.LockMode;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.coordinator.Interruption;
import io.engramdb.node.transaction.v1.Listing;
import io.engramdb.node.transaction.v1.Result;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** Runs KEYS, SCAN, DBSIZE or RANDOMKEY on the shards that may have matching keys. */
final class Listings {
  // A cursor has, from its highest bit, a checksum, the index of a shard and a position there.
  private static final int SHARD_BITS = 10;
  private static final int CHECKSUM_BITS = 19;

  private final Attempt attempt;
  private final Invocation command;
  private final List<ByteString> words;
  private final int patternWord;

  Listings(Attempt attempt, Invocation command) {
    this.attempt = attempt;
    this.command = command;
    words = Protos.wordsOf(command.args());
    patternWord = command.spec().routing().patternIndex().applyAsInt(command.args());
  }

  CompletableFuture<CommandResult> run() {
    if (attempt.lockMode == LockMode.NONE) {
      // Nearly any write would change the result. The next attempt takes locks.
      throw Interruption.RETRY;
    }
    if (command.database() != 0
        || (patternWord != 0 && SlotHash.fixesSlot(command.args(), patternWord))) {
      return send(attempt.ownerOf(SlotHash.slotOf(command.database(), command.args(), patternWord)))
          .thenApply(CommandResult::of);
    }
    List<String> shards = servingShards();
    return command.spec().routing().policy() == Routing.Policy.SCAN
        ? scan(shards, ScanCursor.parse(command.args(), 1))
        : Attempt.all(shards.stream().map(this::send).toList()).thenApply(this::merge);
  }

  /** Throws {@link Interruption#RETRY} unless each slot has exactly one shard. */
  private List<String> servingShards() {
    SlotSet missing = SlotSet.ALL;
    int count = 0;
    for (SlotSet slots : attempt.owners().values()) {
      missing = missing.minus(slots);
      count += slots.size();
    }
    if (!missing.isEmpty() || count != SlotSet.COUNT) {
      throw Interruption.RETRY;
    }
    return attempt.owners().entrySet().stream()
        .filter(each -> !each.getValue().isEmpty())
        .map(Map.Entry::getKey)
        .toList();
  }

  private CompletableFuture<Result> send(String shard) {
    Listing.Builder listing =
        Listing.newBuilder()
            .setDatabase(command.database())
            .setPattern(patternWord == 0 ? ByteString.copyFromUtf8("*") : words.get(patternWord));
    String slots = attempt.owners().getOrDefault(shard, SlotSet.NONE).toString();
    return attempt
        .run(shard, command.step(words).setListing(listing).setSlots(slots), false)
        .thenApply(Attempt::requireSuccess);
  }

  private CommandResult merge(List<Result> results) {
    List<byte[]> replies = results.stream().map(each -> each.getReply().toByteArray()).toList();
    return CommandResult.of(
        switch (command.spec().routing().merge()) {
          case SUM -> EncodedReply.header(':', replies.stream().mapToLong(Resp::number).sum());
          case CONCATENATE -> concatenate(replies);
          default -> anyKey(replies);
        });
  }

  private static byte[] concatenate(List<byte[]> arrays) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(EncodedReply.header('*', arrays.stream().mapToLong(Resp::number).sum()));
    arrays.forEach(array -> out.writeBytes(Resp.content(array)));
    return out.toByteArray();
  }

  private static byte[] anyKey(List<byte[]> replies) {
    List<byte[]> keys = replies.stream().filter(reply -> !Resp.isNil(reply)).toList();
    return keys.isEmpty()
        ? replies.getFirst()
        : keys.get(ThreadLocalRandom.current().nextInt(keys.size()));
  }

  /** After a slot move or a failover the scan starts over, which repeats keys but misses none. */
  private CompletableFuture<CommandResult> scan(List<String> shards, long cursor) {
    int index = (int) (cursor >>> ScanCursor.POSITION_BITS) & ((1 << SHARD_BITS) - 1);
    if (index >= shards.size()) {
      return scan(shards, 0);
    }
    long position = ScanCursor.positionOf(cursor);
    words.set(1, Protos.wrap(Numbers.bytes(ScanCursor.verified(position))));
    return send(shards.get(index))
        .thenCompose(
            result ->
                cursor == 0 || cursor == cursorOf(index, position, result.getEpoch())
                    ? CompletableFuture.completedFuture(page(result, index, shards.size()))
                    : scan(shards, 0));
  }

  private CommandResult page(Result result, int index, int shardCount) {
    List<byte[]> reply = EncodedReply.elements(result.getReply().toByteArray());
    byte[] digits = Resp.bulk(reply.getFirst());
    long position = ScanCursor.positionOf(Numbers.parseLong(digits, 0, digits.length));
    int next = position == 0 ? index + 1 : index;
    long cursor = next == shardCount ? 0 : cursorOf(next, position, result.getEpoch());
    return CommandResult.of(
        Resp.container('*', List.of(Resp.bulkOf(Numbers.bytes(cursor)), reply.getLast())));
  }

  private long cursorOf(int index, long position, long epoch) {
    long checksum =
        (attempt.owners().toString().hashCode() + (position == 0 ? 0 : epoch))
            & ((1 << CHECKSUM_BITS) - 1);
    return (((checksum << SHARD_BITS) | index) << ScanCursor.POSITION_BITS) | position;
  }
}
