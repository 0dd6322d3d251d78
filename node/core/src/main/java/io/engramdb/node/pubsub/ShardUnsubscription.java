package io.engramdb.node.pubsub;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.PushMessage;
import io.engramdb.node.command.ReplyWriter;
import org.jspecify.annotations.NullMarked;

/** The unsolicited {@code sunsubscribe} for a shard channel whose slot has moved. */
@NullMarked
final class ShardUnsubscription extends PushMessage {
  private final Bytes channel;
  private final int remaining;

  ShardUnsubscription(Bytes channel, int remaining) {
    this.channel = channel;
    this.remaining = remaining;
  }

  @Override
  public long contentBytes() {
    return channel.length();
  }

  @Override
  public void writeTo(ReplyWriter writer) {
    writer.push(3);
    writer.bulk("sunsubscribe");
    writer.bulk(channel.array());
    writer.integer(remaining);
  }
}
