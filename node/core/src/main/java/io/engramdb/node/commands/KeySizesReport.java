package io.engramdb.node.commands;

import io.engramdb.node.engine.KeySizes;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ValueType;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The section {@code keysizes} of INFO. Upstream: Redis 8.8. */
@NullMarked
public final class KeySizesReport {
  /** The name of each bin, which is its least length: 0, 1, 2, 4, ... 512, 1K, ... 1G. */
  public static final List<String> BINS =
      IntStream.range(0, KeySizes.BINS).mapToObj(KeySizesReport::nameOf).toList();

  private static final List<Map.Entry<ValueType, String>> FIELDS =
      List.of(
          Map.entry(ValueType.STRING, "strings_sizes"),
          Map.entry(ValueType.LIST, "lists_items"),
          Map.entry(ValueType.SET, "sets_items"),
          Map.entry(ValueType.SORTED_SET, "zsets_items"),
          Map.entry(ValueType.HASH, "hashes_items"));

  private KeySizesReport() {}

  private static String nameOf(int bin) {
    int power = bin - 1;
    return bin == 0 ? "0" : (1 << (power % 10)) + List.of("", "K", "M", "G").get(power / 10);
  }

  static void write(Keyspaces keyspaces, BiConsumer<String, String> lines) {
    for (int database = 0; database < keyspaces.count(); database++) {
      if (keyspaces.database(database).size() > 0) {
        write("db" + database + "_distrib_", keyspaces.database(database).sizes(), lines);
      }
    }
  }

  private static void write(String prefix, KeySizes sizes, BiConsumer<String, String> lines) {
    for (Map.Entry<ValueType, String> field : FIELDS) {
      StringJoiner bins = new StringJoiner(",");
      for (int bin = 0; bin < KeySizes.BINS; bin++) {
        int count = sizes.count(field.getKey(), bin);
        if (count > 0) {
          bins.add(BINS.get(bin) + "=" + count);
        }
      }
      if (bins.length() > 0) {
        lines.accept(prefix + field.getValue(), bins.toString());
      }
    }
  }
}
