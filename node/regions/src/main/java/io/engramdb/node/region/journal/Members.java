package io.engramdb.node.region.journal;

import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.ElementVisitor;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.engine.value.ValueType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Treats hashes, sets and sorted sets alike, as maps from a member to its <em>content</em>: a
 * field's value, nothing, or the bits of a score.
 */
final class Members {
  private static final ValueLimits LIMITS = new ValueLimits();
  private static final byte[] NO_CONTENT = {};

  private Members() {}

  /** Whether each member of the value is independent of the others and of the time. */
  static boolean areIndependent(@Nullable Value value) {
    return value instanceof SetValue
        || value instanceof SortedSetValue
        || (value instanceof HashValue hash && !hash.hasExpiringFields());
  }

  static Value newCollection(ValueType type) {
    return switch (type) {
      case HASH -> new HashValue();
      case SET -> new SetValue();
      case SORTED_SET -> new SortedSetValue();
      default -> throw new IllegalArgumentException(type + " has no members");
    };
  }

  static int count(Value collection) {
    return switch (collection) {
      case HashValue hash -> hash.fullSize();
      case SetValue set -> set.size();
      default -> ((SortedSetValue) collection).size();
    };
  }

  /** Returns null if the member is absent. */
  static byte @Nullable [] content(Value collection, byte[] member) {
    return switch (collection) {
      case HashValue hash -> {
        ByteRange value = hash.get(ByteRange.of(member));
        yield value == null ? null : value.copy();
      }
      case SetValue set -> set.contains(ByteRange.of(member)) ? NO_CONTENT : null;
      default -> {
        double score = ((SortedSetValue) collection).score(member, 0, member.length);
        yield Double.isNaN(score) ? null : contentOf(score);
      }
    };
  }

  static double scoreOf(byte[] content) {
    return ByteBuffer.wrap(content).getDouble();
  }

  private static byte[] contentOf(double score) {
    return ByteBuffer.allocate(Double.BYTES).putDouble(score).array();
  }

  static boolean agree(Value first, Value second, byte[] member) {
    return Arrays.equals(content(first, member), content(second, member));
  }

  /** Adds a member that is absent, with any content. */
  static void add(Value collection, byte[] member) {
    add(collection, member, contentOf(0));
  }

  /** Gives the target what the source has of a member that the target lacks. */
  static void copy(Value source, Value target, byte[] member) {
    byte[] content = content(source, member);
    if (content != null) {
      add(target, member, content);
    }
  }

  private static void add(Value collection, byte[] member, byte[] content) {
    switch (collection) {
      case HashValue hash -> hash.put(ByteRange.of(member), ByteRange.of(content), LIMITS);
      case SetValue set -> set.add(ByteRange.of(member), LIMITS);
      default ->
          ((SortedSetValue) collection).add(member, 0, member.length, scoreOf(content), LIMITS);
    }
  }

  /** Returns whether the member was present. */
  static boolean remove(Value collection, byte[] member) {
    return switch (collection) {
      case HashValue hash -> hash.remove(ByteRange.of(member));
      case SetValue set -> set.remove(ByteRange.of(member));
      default -> ((SortedSetValue) collection).remove(member, 0, member.length);
    };
  }

  /** Passes a copy of each member. The visitor must not change the collection. */
  static void forEach(Value collection, Consumer<byte[]> visitor) {
    switch (collection) {
      case HashValue hash -> hash.visitAll((name, _, _) -> visitor.accept(name.copy()));
      case SetValue set -> set.forEach(copying(visitor));
      default ->
          ((SortedSetValue) collection)
              .forEach(
                  (array, offset, length, _) -> {
                    visitor.accept(Arrays.copyOfRange(array, offset, offset + length));
                    return true;
                  });
    }
  }

  /** A visitor that passes on a copy of each element. */
  static ElementVisitor copying(Consumer<byte[]> visitor) {
    return new ElementVisitor() {
      @Override
      public boolean text(byte[] array, int offset, int length) {
        visitor.accept(Arrays.copyOfRange(array, offset, offset + length));
        return true;
      }

      @Override
      public boolean integer(long value) {
        visitor.accept(Numbers.bytes(value));
        return true;
      }
    };
  }
}
