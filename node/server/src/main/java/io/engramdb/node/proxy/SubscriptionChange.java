package io.engramdb.node.proxy;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.Subscriptions.Kind;
import java.util.List;

/** One subscription that a client has gained or lost. */
record SubscriptionChange(Kind kind, Bytes name, boolean added) {
  static SubscriptionChange decode(byte[] payload) {
    Args words = Words.unpack(payload);
    return new SubscriptionChange(
        Kind.valueOf(words.text(0)), words.bytes(1), Words.flag(words, 2));
  }

  byte[] encode() {
    return Words.pack(List.of(Words.of(kind.name()), name.array(), Words.of(added)));
  }
}
