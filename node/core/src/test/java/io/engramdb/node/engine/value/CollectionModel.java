package io.engramdb.node.engine.value;

import static io.engramdb.node.engine.value.Elements.range;
import static io.engramdb.node.engine.value.HashValue.NO_EXPIRY;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.rdb.ValueDump;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A large hash, set or sorted set, and a map that undergoes the same changes. */
final class CollectionModel {
  record Item(String name, String value, double score, long expireAtMs) {}

  static final Comparator<Item> ORDER =
      Comparator.comparingDouble(Item::score).thenComparing(Item::name);

  /** Limits under which nothing is packed. */
  private static final ValueLimits LIMITS = new ValueLimits();

  static {
    LIMITS.hashPackedEntries = 0;
    LIMITS.setPackedEntries = 0;
    LIMITS.setIntegerEntries = 0;
    LIMITS.sortedSetPackedEntries = 0;
  }

  Value value;
  Map<String, Item> items = new HashMap<>();

  CollectionModel(ValueType type) {
    value =
        switch (type) {
          case HASH -> new HashValue();
          case SET -> new SetValue();
          default -> new SortedSetValue();
        };
  }

  /** Each type takes the arguments that it has a use for. */
  void put(String name, String text, double score) {
    byte[] bytes = name.getBytes(ISO_8859_1);
    boolean isNew =
        switch (value) {
          case HashValue hash -> hash.put(range(name), range(text), LIMITS);
          case SetValue set -> set.add(range(name), LIMITS);
          default -> {
            SortedSetValue set = (SortedSetValue) value;
            boolean isAbsent = !set.contains(bytes, 0, bytes.length);
            if (isAbsent) {
              set.add(bytes, 0, bytes.length, score, LIMITS);
            } else {
              set.change(bytes, 0, bytes.length, score);
            }
            yield isAbsent;
          }
        };
    Item item =
        new Item(
            name,
            value instanceof HashValue ? text : "",
            value instanceof SortedSetValue ? score : 0,
            NO_EXPIRY);
    agree(items.put(name, item) == null, isNew, name);
  }

  void remove(String name) {
    boolean wasPresent =
        switch (value) {
          case HashValue hash -> hash.remove(range(name));
          case SetValue set -> set.remove(range(name));
          default -> ((SortedSetValue) value).remove(name.getBytes(ISO_8859_1), 0, name.length());
        };
    agree(items.remove(name) != null, wasPresent, name);
  }

  /** Does nothing unless this is a hash with that field. */
  void setExpiry(String name, long timeMs) {
    Item item = items.get(name);
    if (item != null && value instanceof HashValue hash) {
      if (timeMs == NO_EXPIRY) {
        agree(item.expireAtMs != NO_EXPIRY, hash.persist(range(name)), name);
      } else {
        hash.expireAt(range(name), timeMs);
      }
      items.put(name, new Item(name, item.value, 0, timeMs));
    }
  }

  private static void agree(boolean expected, boolean actual, String name) {
    if (expected != actual) {
      throw new AssertionError("the answer for " + name + " is " + actual);
    }
  }

  List<Item> expected() {
    return items.values().stream().sorted(ORDER).toList();
  }

  /** The content in the model's order. A sorted set must have that order itself. */
  static List<Item> content(Value value) {
    List<Item> content = new ArrayList<>();
    switch (value) {
      case HashValue hash ->
          hash.visitAll((name, text, ms) -> content.add(new Item(text(name), text(text), 0, ms)));
      case SetValue set -> {
        Elements members = new Elements();
        set.forEach(members);
        members.seen.forEach(name -> content.add(new Item(name, "", 0, NO_EXPIRY)));
      }
      default ->
          ((SortedSetValue) value)
              .forEach(
                  (array, offset, length, score) ->
                      content.add(
                          new Item(
                              new String(array, offset, length, ISO_8859_1),
                              "",
                              score,
                              NO_EXPIRY)));
    }
    return ordered(content, value.type());
  }

  static List<Item> ordered(List<Item> content, ValueType type) {
    return type == ValueType.SORTED_SET ? content : content.stream().sorted(ORDER).toList();
  }

  static Item itemOf(Element element) {
    return new Item(
        new String(element.name(), ISO_8859_1),
        new String(element.value(), ISO_8859_1),
        element.score(),
        element.expireAtMs());
  }

  long scan(long cursor, Consumer<String> names) {
    return switch (value) {
      case HashValue hash -> hash.scan(cursor, (name, _) -> names.accept(text(name)));
      case SetValue set -> {
        Elements members = new Elements();
        long next = set.scan(cursor, members);
        members.seen.forEach(names);
        yield next;
      }
      default ->
          ((SortedSetValue) value)
              .scan(
                  cursor,
                  (array, offset, length, _) -> {
                    names.accept(new String(array, offset, length, ISO_8859_1));
                    return true;
                  });
    };
  }

  /** The same content, as a node loads it from a snapshot. */
  CollectionModel reloaded() throws Exception {
    CollectionModel loaded = new CollectionModel(value.type());
    loaded.value = ValueDump.decode(ValueDump.encode(value), LIMITS, ModuleTypes.NONE);
    loaded.items = new HashMap<>(items);
    return loaded;
  }

  /**
   * The least that release 0.4 accounted for this content, whatever its history: an object and
   * arrays for each element, in the smallest table, tree and heap that could hold them.
   */
  long leastBytesInRelease04() {
    int count = items.size();
    long bytes = 40 + HeapSize.ofReferences(powerOfTwo(count));
    int expiring = 0;
    for (Item item : items.values()) {
      bytes += HeapSize.ofArray(item.name.length());
      bytes += value instanceof HashValue ? HeapSize.ofArray(item.value.length()) : 0;
      expiring += item.expireAtMs == NO_EXPIRY ? 0 : 1;
    }
    if (value instanceof SetValue) {
      return bytes + 32 + 24L * count;
    }
    if (value instanceof SortedSetValue) {
      int leaves = Math.max(1, Math.ceilDiv(count, 64));
      int branches = leaves == 1 ? 0 : Math.ceilDiv(leaves, 64);
      return bytes + 32 + 32L * count + 40 + 296L * leaves + 840L * branches;
    }
    int places = powerOfTwo(expiring + 1);
    long heapBytes = 40 + HeapSize.ofReferences(places) + HeapSize.ofLongs(places);
    return bytes + 56 + 24L * count + (expiring == 0 ? 0 : 8L * expiring + heapBytes);
  }

  private static int powerOfTwo(int least) {
    return Integer.highestOneBit(2 * Math.max(4, least) - 1);
  }

  private static String text(ByteRange range) {
    return new String(range.array(), range.offset(), range.length(), ISO_8859_1);
  }
}
