package io.engramdb.node.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.KeyspaceValidator;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Random commands on two arrays, which are often copies of each other, against sorted maps. */
@NullMarked
class ArrayModelTest {
  private static final long SEED = Seeds.or(1);
  private static final int STEPS = Integer.getInteger("array.steps", 3000);

  /** Indexes lie around these borders of the tree's nodes. */
  private static final long[] ORIGINS = {
    0, 0, 0, 40, 4080, 262_130, 1L << 40, Long.MAX_VALUE, -300
  };

  private static final class Model {
    NavigableMap<Long, String> elements = new TreeMap<>(Long::compareUnsigned);
    long cursor;

    long length() {
      return elements.isEmpty() ? 0 : elements.lastKey() + 1;
    }

    NavigableMap<Long, String> range(long start, long end) {
      return Long.compareUnsigned(start, end) <= 0
          ? elements.subMap(start, true, end, true)
          : elements.descendingMap().subMap(start, true, end, true);
    }

    /** The newest positions, newest first. */
    List<@Nullable String> walkBack(long from, long count) {
      List<@Nullable String> found = new ArrayList<>();
      for (long at = from; found.size() < Math.min(count, elements.size()); at--) {
        at = at == -1 ? length() - 1 : at;
        found.add(elements.get(at));
      }
      return found;
    }

    long newest() {
      return (cursor == 0 ? length() : cursor) - 1;
    }

    void resize(long size) {
      int order = Long.compareUnsigned(size, length());
      if (order < 0 || (order > 0 && cursor != 0 && Long.compareUnsigned(cursor, length()) < 0)) {
        List<@Nullable String> newest = walkBack(Long.remainderUnsigned(newest(), length()), size);
        cursor = newest.contains(null) ? newest.indexOf(null) : newest.size();
        elements.clear();
        for (int i = 0; i < cursor; i++) {
          elements.put(cursor - 1 - i, requireNonNull(newest.get(i)));
        }
      }
    }
  }

  private final Random random = new Random(SEED);
  private final TestShard shard = new TestShard(3, 1_000_000, SEED);
  private final Map<String, Model> models = Map.of("a", new Model(), "b", new Model());
  private int step;

  @Test
  void commandsAgreeWithTheModel() {
    shard.keyspaces().features().set(FeatureVersion.LATEST);
    for (step = 0; step < STEPS; step++) {
      String key = random.nextBoolean() ? "a" : "b";
      Model model = requireNonNull(models.get(key));
      if (random.nextInt(15) == 0) {
        overwrite(key, model, key.equals("a") ? "b" : "a");
      } else {
        write(key, model);
      }
      model.cursor = model.elements.isEmpty() ? 0 : model.cursor;
      read(key, model);
      if (step % 50 == 0) {
        shard.commit();
        KeyspaceValidator.validate(shard.keyspaces());
        models.forEach((name, each) -> checkScan(name, each, 0, -2, Long.MAX_VALUE));
      }
    }
    shard.commit();
    assertEquals(
        KeyspaceText.of(shard.keyspaces()),
        KeyspaceText.of(shard.replayed(shard.limits(), random)));
  }

  private long index() {
    return ORIGINS[random.nextInt(ORIGINS.length)] + random.nextInt(70);
  }

  private List<String> values() {
    int count = 1 + random.nextInt(random.nextInt(10) == 0 ? 100 : 3);
    return Stream.generate(() -> Integer.toString(random.nextInt(1000))).limit(count).toList();
  }

  private void write(String key, Model model) {
    long index = index();
    List<String> values = values();
    String words = String.join(" ", values);
    int before = model.elements.size();
    switch (random.nextInt(9)) {
      case 0, 1 -> {
        for (int i = 0; i < values.size(); i++) {
          model.elements.put(index + i, values.get(i));
        }
        check(number(model.elements.size() - before), "ARSET", key, index, words);
      }
      case 2 -> {
        long other = index();
        model.elements.put(index, "1");
        model.elements.put(other, "2");
        check(number(model.elements.size() - before), "ARMSET", key, index, 1, other, 2);
      }
      case 3 -> check(model.elements.remove(index) == null ? ":0" : ":1", "ARDEL", key, index);
      case 4 -> {
        long end = random.nextBoolean() ? index() : index + random.nextInt(70);
        model.range(index, end).clear();
        check(number(before - model.elements.size()), "ARDELRANGE", key, index, end);
      }
      case 5 -> {
        // Insertions near the last index could overflow.
        model.cursor = index < 0 && index > -400 ? 0 : index;
        check(before == 0 ? ":0" : ":1", "ARSEEK", key, model.cursor);
      }
      case 6, 7 -> {
        values.forEach(value -> model.elements.put(model.cursor++, value));
        check(number(model.cursor - 1), "ARINSERT", key, words);
      }
      default -> ring(key, model, values);
    }
  }

  private void ring(String key, Model model, List<String> values) {
    long size =
        model.length() > 0 && random.nextBoolean() ? model.length() : random.nextInt(1, 200);
    model.resize(size);
    for (String value : values) {
      model.cursor = Long.remainderUnsigned(model.cursor, size);
      model.elements.put(model.cursor++, value);
    }
    check(number(model.cursor - 1), "ARRING", key, size, String.join(" ", values));
  }

  /** Makes the key equal to the other one, by COPY or as a region does after a conflict. */
  private void overwrite(String key, Model model, String other) {
    Model source = requireNonNull(models.get(other));
    if (source.elements.isEmpty()) {
      return;
    } else if (model.elements.isEmpty() || random.nextBoolean()) {
      check(":1", "COPY", other, key, "REPLACE");
    } else {
      requireNonNull(valueOf(other).commandsFrom(key.getBytes(ISO_8859_1), valueOf(key)))
          .forEach(command -> shard.execute(Args.of(command)));
    }
    model.elements = new TreeMap<>(source.elements);
    model.cursor = source.cursor;
    assertEquals(shard.dump(other), shard.dump(key));
  }

  private ModuleValue valueOf(String key) {
    return (ModuleValue)
        requireNonNull(shard.keyspaces().database(0).inspect(key.getBytes(ISO_8859_1))).value();
  }

  private void read(String key, Model model) {
    long start = index();
    long end = index();
    check(number(model.elements.size()), "ARCOUNT", key);
    check(number(model.length()), "ARLEN", key);
    check(number(model.cursor), "ARNEXT", key);
    check(text(model.elements.get(start)), "ARGET", key, start);
    checkScan(key, model, start, end, 1 + random.nextInt(20));
    NavigableMap<Long, String> range = model.range(start, end);
    long sum = range.values().stream().mapToLong(Long::parseLong).sum();
    check(text(range.isEmpty() ? null : Long.toString(sum)), "AROP", key, start, end, "SUM");
    Stream<Long> found = range.keySet().stream().filter(at -> range.get(at).contains("77"));
    check(list(found.map(ArrayModelTest::number)), "ARGREP", key, start, end, "RE 7{2}");
    Stream<@Nullable String> newest = model.walkBack(model.newest(), 5).reversed().stream();
    check(list(newest.map(ArrayModelTest::text)), "ARLASTITEMS", key, 5);
  }

  private void checkScan(String key, Model model, long start, long end, long limit) {
    Stream<String> pairs =
        model.range(start, end).entrySet().stream()
            .limit(limit)
            .map(each -> list(Stream.of(number(each.getKey()), text(each.getValue()))));
    check(list(pairs), "ARSCAN", key, start, end, "LIMIT", limit);
  }

  private void check(String expected, Object... words) {
    String request =
        Stream.of(words)
            .map(word -> word instanceof Long index ? Long.toUnsignedString(index) : "" + word)
            .collect(Collectors.joining(" "));
    String reply = shard.execute(Args.of(request.split(" ", -1))).toString();
    assertEquals(expected, reply, () -> request + ", step " + step + ", -Dseed=" + SEED);
  }

  private static String number(long unsigned) {
    return (unsigned < 0 ? "(" : ":") + Long.toUnsignedString(unsigned);
  }

  private static String text(@Nullable String value) {
    return value == null ? "_" : Reply.quote(value);
  }

  private static String list(Stream<String> elements) {
    return elements.collect(Collectors.joining(" ", "[", "]"));
  }
}
