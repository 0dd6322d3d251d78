package io.engramdb.node.engine.value;

import static io.engramdb.node.engine.value.Elements.range;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.engine.value.CollectionModel.Item;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Large collections against a map, with images, loans, flash, copies and scans between changes. */
class LargeCollectionsTest {
  private record OpenImage(ElementImages owner, ElementImage image, List<Item> expected) {}

  private final long seed = Seeds.orRandom();
  private final String hint = "-Dseed=" + seed;
  private final Random random = new Random(seed);
  private final ArrayDeque<OpenImage> images = new ArrayDeque<>();
  private CollectionModel model;
  private int names;
  private int scores;
  private int removalPercent;

  /** The names that the running scan must still return. */
  private Set<String> unscanned = new HashSet<>();

  private long cursor;

  private void begin(ValueType type, int nameCount) {
    model = new CollectionModel(type);
    model.put("first", "", 0);
    names = nameCount;
    scores = List.of(1, 10, 1_000_000).get(random.nextInt(3));
    unscanned.clear();
    cursor = 0;
  }

  /** Some are empty, and some on each side of the lengths at which the layout changes. */
  private String name() {
    int number = random.nextInt(names);
    return switch (number % 50) {
      case 0 -> "n".repeat(number / 50);
      case 1 -> number + "-".repeat(58 + number % 7);
      case 2 -> number + "-".repeat(250 + number % 7);
      default -> "name" + number;
    };
  }

  private String text() {
    int length =
        switch (random.nextInt(20)) {
          case 0 -> 255 + random.nextInt(4);
          case 1 -> 300;
          case 2 -> random.nextInt(600);
          case 3, 4, 5, 6 -> 8;
          default -> random.nextInt(80);
        };
    return ((char) random.nextInt(256) + "abc").repeat(length / 4 + 1).substring(0, length);
  }

  private void change(int changes) {
    for (int i = 0; i < changes; i++) {
      String name = name();
      if (random.nextInt(100) < removalPercent) {
        model.remove(name);
        unscanned.remove(name);
      } else if (random.nextInt(4) > 0) {
        model.put(name, text(), random.nextInt(scores));
      } else if (random.nextInt(4) > 0) {
        model.setExpiry(name, random.nextInt(1000) - 1);
      } else if (model.value instanceof HashValue hash) {
        hash.isolateValue(range(name));
      }
    }
  }

  private void check() {
    model.value.validate();
    List<Item> expected = model.expected();
    assertEquals(expected, CollectionModel.content(model.value), hint);
    if (model.value instanceof SortedSetValue set && !expected.isEmpty()) {
      int rank = random.nextInt(expected.size());
      String name = expected.get(rank).name();
      assertEquals(rank, set.rank(name.getBytes(ISO_8859_1), 0, name.length()), hint);
    }
    if (model.value instanceof HashValue hash) {
      long nowMs = random.nextInt(1000);
      Set<String> due =
          expected.stream()
              .filter(item -> item.expireAtMs() >= 0 && item.expireAtMs() <= nowMs)
              .map(Item::name)
              .collect(Collectors.toSet());
      assertEquals(
          due,
          hash.dueFields(nowMs, Integer.MAX_VALUE).stream()
              .map(name -> new String(name, ISO_8859_1))
              .collect(Collectors.toSet()),
          hint);
      hash.showAsOf(nowMs);
      assertEquals(expected.size() - due.size(), hash.size(), hint);
      hash.showAll();
    }
  }

  private void scan() {
    for (int i = random.nextInt(names / 4 + 2); i > 0; i--) {
      cursor = model.scan(cursor, unscanned::remove);
      if (cursor == 0) {
        assertEquals(Set.of(), unscanned, hint);
        unscanned = new HashSet<>(model.items.keySet());
      }
    }
  }

  /** As a draft does over two calls, or a script that fails or succeeds. */
  private void lend(int changes) {
    ValueLoan loan = ValueLoan.begin(model.value, _ -> {});
    if (loan == null) {
      return;
    }
    Map<String, Item> before = new HashMap<>(model.items);
    Set<String> unscannedBefore = new HashSet<>(unscanned);
    change(changes);
    Map<String, Item> after = model.items;
    loan.end();
    model.items = before;
    check();
    if (random.nextBoolean()) {
      openImage();
    }
    loan.resume();
    model.items = after;
    check();
    change(changes);
    if (random.nextBoolean()) {
      loan.keep();
    } else {
      loan.end();
      model.items = before;
      unscanned = unscannedBefore;
    }
  }

  private void openImage() {
    ElementImages owner = new ElementImages();
    images.add(new OpenImage(owner, owner.take(model.value), model.expected()));
  }

  /** The collection goes on changing during the reading. */
  private void readImage(OpenImage open) throws IOException {
    List<Item> read = new ArrayList<>();
    open.image.read(
        element -> {
          change(random.nextInt(8) == 0 ? 2 : 0);
          read.add(CollectionModel.itemOf(element));
        });
    open.owner.close();
    assertEquals(open.expected, CollectionModel.ordered(read, model.value.type()), hint);
  }

  private void copy(int changes) {
    Value copy = model.value.copy();
    List<Item> expected = model.expected();
    Value kept = copy;
    if (random.nextBoolean()) {
      kept = model.value;
      model.value = copy;
    }
    change(changes);
    kept.validate();
    assertEquals(expected, CollectionModel.content(kept), hint);
  }

  private void run(ValueType type, int nameCount, int rounds) throws IOException {
    begin(type, nameCount);
    for (int round = 0; round < rounds; round++) {
      removalPercent = List.of(5, 30, 97).get(round * 6 / rounds % 3);
      int changes = 1 + random.nextInt(names);
      switch (random.nextInt(7)) {
        case 0 -> lend(changes / 2);
        case 1 -> openImage();
        case 2 -> model.value = ValueCodec.decode(ValueCodec.encode(model.value));
        case 3 -> copy(changes);
        default -> change(2 * changes);
      }
      if (!images.isEmpty() && random.nextInt(4) == 0) {
        readImage(random.nextBoolean() ? images.removeFirst() : images.removeLast());
      }
      scan();
      check();
    }
    while (!images.isEmpty()) {
      readImage(images.removeFirst());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HASH", "SET", "SORTED_SET"})
  void agreesWithTheModel(ValueType type) throws IOException {
    run(type, 5, 200);
    run(type, 70, 300);
    run(type, 900, 60);
  }

  /** Several pages of buckets, and a tree of three levels. */
  @Tag("long")
  @ParameterizedTest
  @EnumSource(names = {"HASH", "SET", "SORTED_SET"})
  void agreesWithTheModelAtManySizes(ValueType type) throws IOException {
    for (int nameCount : new int[] {2, 45, 180, 20_000}) {
      run(type, nameCount, 24);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HASH", "SET", "SORTED_SET"})
  void anotherThreadReadsAnImageDuringChanges(ValueType type) throws Exception {
    begin(type, 3000);
    removalPercent = 30;
    change(6000);
    for (int round = 0; round < 5; round++) {
      openImage();
      OpenImage open = images.removeFirst();
      FutureTask<List<Item>> reading =
          new FutureTask<>(
              () -> {
                List<Item> read = new ArrayList<>();
                open.image.read(element -> read.add(CollectionModel.itemOf(element)));
                open.image.close();
                return read;
              });
      Thread.ofPlatform().start(reading);
      while (!reading.isDone()) {
        change(10);
      }
      assertEquals(open.expected, CollectionModel.ordered(reading.get(), type), hint);
    }
    check();
  }

  @Test
  void anImageHoldsOnlyWhatChangesAndOnlyUntilItIsClosed() {
    begin(ValueType.HASH, 0);
    for (int i = 0; i < 10_000; i++) {
      model.put("name" + i, "v".repeat(100), 0);
    }
    ElementImages owner = new ElementImages();
    owner.take(model.value);
    for (int i = 0; i < 10_000; i += 10) {
      model.put("name" + i, "w".repeat(100), 0);
      model.put("name" + i, "x".repeat(100), 0);
    }
    assertEquals(0.1, (double) owner.savedBytes() / model.value.sizeBytes(), 0.01);
    owner.close();
    assertNull(((HashValue) model.value).elements().images);
  }

  @Test
  void aSharedValueKeepsItsArrayThroughALoanAndIsNeverOverwritten() {
    begin(ValueType.HASH, 0);
    model.put("large", "v".repeat(3000), 0);
    model.put("shared", "v".repeat(100), 0);
    HashValue hash = (HashValue) model.value;
    hash.isolateValue(range("shared"));
    hash.shareValues();
    byte[] shared = hash.get(range("shared")).array();
    assertEquals(100, shared.length);

    ValueLoan loan = ValueLoan.begin(hash, _ -> {});
    model.remove("shared");
    loan.end();
    assertSame(shared, hash.get(range("shared")).array());

    hash.put(range("shared"), range("w".repeat(100)), new ValueLimits());
    assertNotSame(shared, hash.get(range("shared")).array());
    assertEquals('v', shared[0]);
  }

  @Test
  void aLoanThatIsRefusedMemoryUndoesItsChanges() {
    for (ValueType type : List.of(ValueType.HASH, ValueType.SET, ValueType.SORTED_SET)) {
      begin(type, 500);
      removalPercent = 30;
      change(1000);
      Map<String, Item> before = new HashMap<>(model.items);
      int[] grants = {random.nextInt(100)};
      ValueLoan loan =
          ValueLoan.begin(
              model.value,
              _ -> {
                if (grants[0]-- == 0) {
                  throw new IllegalStateException("refused");
                }
              });
      try {
        change(10_000);
      } catch (IllegalStateException refused) {
        loan.end();
      }
      assertTrue(grants[0] < 0, hint);
      model.items = before;
      check();
    }
  }
}
