package io.engramdb.snapshot.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.snapshot.rdb.KeyVisitor.Kind;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/** Random small keys, whose texts lie on both sides of each limit of the encodings. */
@NullMarked
public final class SampleKeys {
  private static final List<Kind> KINDS =
      List.of(Kind.STRING, Kind.LIST, Kind.SET, Kind.SORTED_SET, Kind.HASH);
  private static final int[] LENGTHS = {0, 1, 7, 8, 9, 15, 16, 17, 63, 64, 65, 127, 128, 300};
  private static final double[] SCORES = {0, 1, -7, 0.1, 1e300, Double.NEGATIVE_INFINITY};
  private static final List<String> NUMBERS =
      List.of(
          ("0 -0 007 - +1 1x -1 127 128 -129 32768 2147483647 2147483648 -2147483648 -2147483649"
                  + " 99999999999 9223372036854775807 -9223372036854775808 9223372036854775808")
              .split(" ", -1));

  private final SplittableRandom random;
  private int named;

  public SampleKeys(long seed) {
    random = new SplittableRandom(seed);
  }

  /** Returns that many keys of databases 0 and 1, with names that no earlier batch has. */
  public KeyBatch next(int keys) {
    KeyBatch batch = new KeyBatch();
    for (int i = 0; i < keys; i++) {
      Kind kind = KINDS.get(random.nextInt(KINDS.size()));
      byte[] name = ((random.nextBoolean() ? "" : "key:") + named++).getBytes(ISO_8859_1);
      long expireAtMs = random.nextInt(4) == 0 ? random.nextLong(1L << 42) : RdbKey.NO_EXPIRY;
      batch.begin(kind, random.nextInt(20) / 19, expireAtMs, name, 0, name.length);
      if (kind == Kind.STRING) {
        boolean large = random.nextInt(200) == 0;
        byte[] value = large ? new byte[16_382 + random.nextInt(5)] : text().getBytes(ISO_8859_1);
        batch.append(value, 0, value.length);
        batch.end(1);
      } else {
        addElements(batch, kind);
      }
    }
    return batch;
  }

  private void addElements(KeyBatch batch, Kind kind) {
    Set<String> texts = new LinkedHashSet<>();
    boolean numbers = random.nextInt(4) == 0;
    for (int left = 1 + random.nextInt(random.nextInt(30) == 0 ? 200 : 5); left > 0; left--) {
      texts.add(numbers ? Integer.toString(random.nextInt(-300, 70_000)) : text());
    }
    for (String text : texts) {
      if (kind == Kind.SORTED_SET) {
        batch.appendScore(SCORES[random.nextInt(SCORES.length)]);
      }
      batch.appendText(text.getBytes(ISO_8859_1), 0, text.length());
      if (kind == Kind.HASH) {
        String value = numbers ? "v" : text();
        batch.appendText(value.getBytes(ISO_8859_1), 0, value.length());
      }
    }
    batch.end(texts.size());
  }

  private String text() {
    if (random.nextInt(4) == 0) {
      return NUMBERS.get(random.nextInt(NUMBERS.size()));
    }
    byte[] bytes = new byte[LENGTHS[random.nextInt(LENGTHS.length)]];
    random.nextBytes(bytes);
    return new String(bytes, ISO_8859_1);
  }
}
