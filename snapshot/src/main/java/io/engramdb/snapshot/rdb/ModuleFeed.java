package io.engramdb.snapshot.rdb;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Passes a module value of unknown size to a visitor. It holds the items until the value ends or
 * exceeds {@link RdbVisitor#wholeModuleBytes}.
 */
@NullMarked
public final class ModuleFeed implements ModuleSink {
  private final RdbVisitor to;
  private final RdbKey key;
  private final ModuleData held;
  private long roomBytes;
  private @Nullable ModuleSink large;

  public ModuleFeed(RdbVisitor to, RdbKey key, String module, int encodingVersion) {
    this(to, key, module, encodingVersion, to.wholeModuleBytes(module));
  }

  ModuleFeed(RdbVisitor to, RdbKey key, String module, int encodingVersion, long wholeBytes) {
    this.to = to;
    this.key = key;
    held = new ModuleData(module, encodingVersion, new ArrayList<>());
    roomBytes = wholeBytes;
  }

  @Override
  public void add(ModuleData.Item item) throws IOException {
    if (large != null) {
      large.add(item);
      return;
    }
    List<ModuleData.Item> items = held.items();
    items.add(item);
    roomBytes -= item.heapBytes();
    if (roomBytes < 0) {
      large = to.beginLargeModule(key, held.module(), held.encodingVersion());
      for (ModuleData.Item each : items) {
        large.add(each);
      }
      items.clear();
    }
  }

  @Override
  public void end() throws IOException {
    if (large == null) {
      to.module(key, held);
    } else {
      large.end();
    }
  }
}
