package io.engramdb.it.soak;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A directory whose unsynced changes reach the disk in order, up to any point. */
final class DirectoryInode implements Inode {
  private final Map<String, Inode> visible = new TreeMap<>();
  private final Map<String, Inode> durable = new TreeMap<>();
  private final List<Consumer<Map<String, Inode>>> unsynced = new ArrayList<>();

  @Nullable Inode find(String name) {
    return visible.get(name);
  }

  List<String> names() {
    return List.copyOf(visible.keySet());
  }

  void link(String name, Inode inode) {
    change(entries -> entries.put(name, inode));
  }

  void unlink(String name) {
    change(entries -> entries.remove(name));
  }

  /** Atomic within one directory; between two, each side is a change of its own. */
  void rename(String name, DirectoryInode target, String newName) {
    if (target.equals(this)) {
      change(entries -> entries.put(newName, entries.remove(name)));
    } else {
      target.link(newName, visible.get(name));
      unlink(name);
    }
  }

  private void change(Consumer<Map<String, Inode>> change) {
    change.accept(visible);
    unsynced.add(change);
  }

  @Override
  public void sync() {
    writeBack(() -> true);
  }

  /** Syncs this directory and all directories below it. */
  void syncTree() {
    sync();
    for (Inode child : visible.values()) {
      if (child instanceof DirectoryInode directory) {
        directory.syncTree();
      }
    }
  }

  @Override
  public void losePower(BooleanSupplier survives) {
    writeBack(survives);
    visible.clear();
    visible.putAll(durable);
    visible.values().forEach(inode -> inode.losePower(survives));
  }

  private void writeBack(BooleanSupplier survives) {
    for (int i = 0; i < unsynced.size() && survives.getAsBoolean(); i++) {
      unsynced.get(i).accept(durable);
    }
    unsynced.clear();
  }
}
