package io.engramdb.node.base;

import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A hash map that releases its table after most entries were removed. The JDK's maps keep their
 * largest table for good, while the {@link MemoryBudget} is charged only for present entries. A
 * view is valid until the next removal.
 */
@NullMarked
public final class ShrinkingMap<K, V> extends AbstractMap<K, V> {
  private static final int MIN_PEAK_SIZE = 4096;
  private static final int SHRINK_DIVISOR = 8;

  private final Supplier<Map<K, V>> factory;
  private Map<K, V> map;
  private int peakSize;

  public ShrinkingMap(Supplier<Map<K, V>> factory) {
    this.factory = factory;
    map = factory.get();
  }

  @Override
  public int size() {
    return map.size();
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return map.containsKey(key);
  }

  @Override
  public @Nullable V get(@Nullable Object key) {
    return map.get(key);
  }

  @Override
  public @Nullable V put(K key, V value) {
    return map.put(key, value);
  }

  @Override
  public V computeIfAbsent(K key, Function<? super K, ? extends V> creator) {
    return map.computeIfAbsent(key, creator);
  }

  @Override
  public @Nullable V remove(@Nullable Object key) {
    peakSize = Math.max(peakSize, map.size());
    V removed = map.remove(key);
    if (peakSize >= MIN_PEAK_SIZE && map.size() < peakSize / SHRINK_DIVISOR) {
      Map<K, V> rest = map;
      clear();
      map.putAll(rest);
    }
    return removed;
  }

  @Override
  public void clear() {
    map = factory.get();
    peakSize = 0;
  }

  @Override
  public Set<K> keySet() {
    return map.keySet();
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return map.entrySet();
  }
}
