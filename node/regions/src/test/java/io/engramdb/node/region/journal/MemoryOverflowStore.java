package io.engramdb.node.region.journal;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.OverflowStore;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;

/** Stands for a member's disk. */
final class MemoryOverflowStore implements OverflowStore {
  private final MemoryBudget budget;
  boolean isFull;
  boolean hasFailed;
  long readBytes;

  MemoryOverflowStore(MemoryBudget budget) {
    this.budget = budget;
  }

  @Override
  public MemoryBudget budget() {
    return budget;
  }

  @Override
  public boolean hasRoom() {
    return !isFull && !hasFailed;
  }

  @Override
  public Table newTable() {
    TreeMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
    return new Table() {
      @Override
      public byte[] get(byte[] key) {
        if (hasFailed) {
          throw new ColdReadException("the disk has failed", null);
        }
        byte[] value = entries.get(key);
        readBytes += value == null ? 0 : value.length;
        return value;
      }

      @Override
      public void put(byte[] key, byte[] value) {
        entries.put(key, value);
      }

      @Override
      public void delete(byte[] key) {
        entries.remove(key);
      }

      @Override
      public Cursor read(byte[] from, byte[] to) {
        return new CopyCursor(new TreeMap<>(entries.subMap(from, to)).entrySet().iterator());
      }

      @Override
      public void drop() {
        entries.clear();
      }
    };
  }

  private static final class CopyCursor implements Cursor {
    private final Iterator<Map.Entry<byte[], byte[]>> rest;
    private Map.Entry<byte[], byte[]> current;
    private boolean closed;

    CopyCursor(Iterator<Map.Entry<byte[], byte[]>> rest) {
      this.rest = rest;
    }

    @Override
    public boolean next() {
      current = !closed && rest.hasNext() ? rest.next() : null;
      return current != null;
    }

    @Override
    public byte[] key() {
      return current.getKey();
    }

    @Override
    public byte[] value() {
      return current.getValue();
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
