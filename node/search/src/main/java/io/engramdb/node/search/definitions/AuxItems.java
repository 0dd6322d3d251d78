package io.engramdb.node.search.definitions;

import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleData.Item;
import io.engramdb.snapshot.rdb.ModuleItems;
import java.io.IOException;

/** Reads the items of a module's AUX record as the types that its layout prescribes. */
record AuxItems(ModuleItems items) {

  /** The record is intact as RDB, but its reader does not know what follows. */
  static final class UnknownLayout extends Exception {
    private static final long serialVersionUID = 1L;

    UnknownLayout(String reason) {
      super(reason);
    }
  }

  long number() throws IOException, UnknownLayout {
    return next(ModuleData.Int64.class).value();
  }

  double real() throws IOException, UnknownLayout {
    return next(ModuleData.Float64.class).value();
  }

  byte[] string() throws IOException, UnknownLayout {
    return next(ModuleData.Blob.class).bytes();
  }

  private <T extends Item> T next(Class<T> type) throws IOException, UnknownLayout {
    Item item = items.next();
    if (item == null || !type.isInstance(item)) {
      throw new UnknownLayout("its record has an unknown layout");
    }
    return type.cast(item);
  }
}
