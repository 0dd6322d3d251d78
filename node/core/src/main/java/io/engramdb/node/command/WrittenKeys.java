package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/** Where a logged command writes, for readers of the log. */
@NullMarked
public final class WrittenKeys {

  private WrittenKeys() {}

  /** Visits the places of its keys, except those that it only reads. */
  public static void visit(CommandSpec spec, Args effect, KeySpec.PlaceVisitor visitor) {
    for (KeySpec keys : spec.keys()) {
      if (!keys.flags().contains(KeyFlag.RO)) {
        keys.visit(effect, visitor);
      }
    }
  }

  /** The database of those keys. MOVE also writes in the one that it names. */
  public static int database(CommandSpec spec, Args effect, int selected) {
    int database = selected;
    for (int i = 3; spec.name().equals("copy") && i + 1 < effect.count(); i++) {
      database = effect.is(i, "DB") ? (int) effect.longAt(i + 1) : database;
    }
    return database;
  }

  /** The database that MOVE or COPY names, or else the selected one. */
  public static int targetDatabase(CommandSpec spec, Args effect, int selected) {
    return isMove(spec) ? (int) effect.longAt(2) : database(spec, effect, selected);
  }

  public static boolean isMove(CommandSpec spec) {
    return spec.name().equals("move");
  }
}
