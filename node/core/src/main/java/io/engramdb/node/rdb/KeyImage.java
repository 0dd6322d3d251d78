package io.engramdb.node.rdb;

import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.engine.value.Element;
import io.engramdb.node.engine.value.ElementImage;
import io.engramdb.node.engine.value.ElementImages;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueType;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVisitor;
import java.io.IOException;

/**
 * A large key as it was at one moment: made on the shard's thread, said by another one while
 * commands go on changing the key.
 *
 * <p>A large hash, set or sorted set has an {@link ElementImage}, which copies only the elements
 * that change. Lists and streams share their blocks with an image until one of them changes. A long
 * string has a {@link StringImage}. A module value has a {@link ModuleImage}.
 */
@FunctionalInterface
public interface KeyImage {

  /** Says the key; once, on any thread. */
  void say(RdbVisitor to) throws IOException;

  /** The image will not be written. */
  default void discard() {}

  /**
   * The key as it is now.
   *
   * @param images must be closed once the image will not be said
   */
  static KeyImage of(RdbKey key, Value value, ElementImages images) {
    return switch (value) {
      case HashValue _, SetValue _, SortedSetValue _ -> {
        ElementImage image = images.take(value);
        yield image == null ? ofCopy(key, value) : ofElements(key, value, image);
      }
      case StringValue string when string.chunks() instanceof ChunkedBytes chunks ->
          new StringImage(key, chunks.pin());
      case ModuleValue module -> new ModuleImage(key, module);
      case StringValue _, ListValue _, StreamValue _ -> ofCopy(key, value);
    };
  }

  private static KeyImage ofCopy(RdbKey key, Value value) {
    Value copy = value.copy();
    return to -> ValueToRdb.say(key, copy, to);
  }

  private static KeyImage ofElements(RdbKey key, Value value, ElementImage image) {
    ValueType type = value.type();
    boolean expires = value instanceof HashValue hash && hash.hasExpiringFields();
    return to -> {
      if (type == ValueType.HASH) {
        to.beginHash(key, image.size(), expires);
        image.read(field -> to.field(field.name(), field.value(), expiryOf(field)));
      } else if (type == ValueType.SET) {
        to.beginSet(key, image.size());
        image.read(member -> to.member(member.name()));
      } else {
        to.beginSortedSet(key, image.size());
        image.read(member -> to.scoredMember(member.name(), member.score()));
      }
      to.endKey();
      image.close();
    };
  }

  private static long expiryOf(Element field) {
    return field.expireAtMs() == HashValue.NO_EXPIRY ? RdbKey.NO_EXPIRY : field.expireAtMs();
  }
}
