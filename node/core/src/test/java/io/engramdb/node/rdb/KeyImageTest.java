package io.engramdb.node.rdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.ElementImages;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StreamFields;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** What an image says is what the key was, whatever has become of it. */
class KeyImageTest {
  private static final int ELEMENTS = 5_000;
  private static final RdbKey KEY = new RdbKey(0, new byte[] {'k'}, RdbKey.NO_EXPIRY);
  private static final ValueLimits LIMITS = new ValueLimits();

  private final long seed = Seeds.orRandom();
  private final SplittableRandom random = new SplittableRandom(seed);
  private final ElementImages images = new ElementImages();

  /** One of the names that the elements have, or mostly have. */
  private ByteRange name() {
    return ByteRange.of(("n" + random.nextInt(ELEMENTS)).getBytes(StandardCharsets.US_ASCII));
  }

  /** Of few lengths, so that many take the place of one as long. */
  private ByteRange text() {
    return ByteRange.of(
        Integer.toString(100 + random.nextInt(9_900)).getBytes(StandardCharsets.US_ASCII));
  }

  /** Too long to lie in a block. */
  private static ByteRange longText(char letter) {
    return ByteRange.of(String.valueOf(letter).repeat(1000).getBytes(StandardCharsets.US_ASCII));
  }

  /** The only field of an entry, and its value. */
  private record Pair(ByteRange field, ByteRange value) implements StreamFields {
    @Override
    public int pairs() {
      return 1;
    }

    @Override
    public ByteRange word(int index) {
      return index == 0 ? field : value;
    }
  }

  private static String digest(KeyImage image) throws IOException {
    RdbDigest digest = new RdbDigest();
    image.say(digest);
    return digest.value();
  }

  private <V extends Value> void keepsTheMoment(V value, BiConsumer<V, Integer> change)
      throws IOException {
    for (int i = 0; i < ELEMENTS; i++) {
      change.accept(value, i);
    }
    String before = digest(to -> ValueToRdb.say(KEY, value, to));
    KeyImage image = KeyImage.of(KEY, value, images);
    for (int i = 0; i < ELEMENTS; i++) {
      change.accept(value, i);
    }
    assertNotEquals(before, digest(to -> ValueToRdb.say(KEY, value, to)), "-Dseed=" + seed);
    assertEquals(before, digest(image), "-Dseed=" + seed);
    value.validate();
  }

  @Test
  void aHash() throws IOException {
    keepsTheMoment(
        new HashValue(),
        (hash, i) -> {
          if (i % 5 == 4) {
            hash.remove(name());
          } else {
            hash.put(name(), text(), LIMITS);
          }
        });
  }

  @Test
  void aHashOfWhichFieldsExpire() throws IOException {
    keepsTheMoment(
        new HashValue(),
        (hash, i) -> {
          ByteRange name = name();
          hash.put(name, text(), LIMITS);
          if (i % 3 == 0) {
            hash.expireAt(name, 1_000_000 + i);
          }
        });
  }

  @Test
  void aHashOverwritesItsValuesAgainWhenNoImageIsNeeded() {
    HashValue hash = new HashValue();
    for (int i = 0; i < ELEMENTS; i++) {
      hash.put(name(), text(), LIMITS);
    }
    ByteRange name = ByteRange.of(new byte[] {'x'});
    hash.put(name, longText('1'), LIMITS);
    KeyImage.of(KEY, hash, images);
    byte[] imaged = hash.get(name).array();
    hash.put(name, longText('2'), LIMITS);
    assertEquals('1', imaged[0]);
    images.close();
    byte[] own = hash.get(name).array();
    hash.put(name, longText('3'), LIMITS);
    assertEquals('3', own[0]);
  }

  @Test
  void aSet() throws IOException {
    keepsTheMoment(
        SetValue.of(false, ELEMENTS, LIMITS),
        (set, i) -> {
          if (i % 3 == 2) {
            set.remove(name());
          } else {
            set.add(name(), LIMITS);
          }
        });
  }

  @Test
  void aSortedSet() throws IOException {
    keepsTheMoment(
        new SortedSetValue(),
        (set, i) -> {
          ByteRange name = name();
          if (set.contains(name.array(), name.offset(), name.length())) {
            set.change(name.array(), name.offset(), name.length(), random.nextInt(100));
          } else {
            set.add(name.array(), name.offset(), name.length(), random.nextInt(100), LIMITS);
          }
        });
  }

  @Test
  void aStream() throws IOException {
    long[] last = {0};
    keepsTheMoment(
        new StreamValue(),
        (stream, i) -> {
          if (i % 4 == 3) {
            stream.delete(new StreamId(1 + random.nextLong(last[0]), 0));
          } else {
            stream.append(new StreamId(++last[0], 0), new Pair(name(), text()), LIMITS);
          }
        });
  }

  @Test
  void aList() throws IOException {
    keepsTheMoment(
        new ListValue(),
        (list, i) -> {
          list.growing(10, 1, LIMITS);
          for (ByteRange element : List.of(text(), name())) {
            list.pushHead(element, LIMITS);
          }
          list.removeTail(1);
        });
  }
}
