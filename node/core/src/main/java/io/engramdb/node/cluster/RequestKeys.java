package io.engramdb.node.cluster;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.DatabaseUse;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.engine.DatabaseKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The keys that a request names, with their databases. The request may be malformed. */
@NullMarked
public final class RequestKeys {
  private static final Set<KeyFlag> INSERTED = Set.of(KeyFlag.OW, KeyFlag.INSERT);

  /** One key, its word in the request, and what the request does with it. */
  public record Use(DatabaseKey key, int word, Set<KeyFlag> flags) {
    public int slot() {
      return slotOf(key);
    }
  }

  private RequestKeys() {}

  public static int slotOf(DatabaseKey key) {
    return SlotHash.slotOf(key.database(), key.name().array());
  }

  /** In the order of the command's key specifications. A shard channel is no key. */
  public static List<Use> of(CommandSpec spec, Args args, int database) {
    if (spec.keys().isEmpty() || !spec.usesDatabase() || !spec.acceptsWords(args.count())) {
      return new ArrayList<>();
    }
    List<Use> uses = new ArrayList<>(2);
    int target = targetDatabase(spec.databaseUse(), args, database);
    for (KeySpec keys : spec.keys()) {
      boolean inTarget = !uses.isEmpty();
      Set<KeyFlag> flags = spec.keyFlags(keys, args);
      keys.visit(args, word -> uses.add(use(inTarget ? target : database, args, word, flags)));
    }
    if (spec.databaseUse() == DatabaseUse.SELECTED_AND_LAST && target != database) {
      uses.add(use(target, args, 1, INSERTED));
    }
    return uses;
  }

  /** As {@link #of}, followed by the keys that the request may create without naming them. */
  public static List<Use> withCreated(CommandSpec spec, Args args, int database) {
    List<Use> uses = of(spec, args, database);
    for (byte[] name : uses.isEmpty() ? List.<byte[]>of() : spec.createdKeys(args)) {
      uses.add(new Use(new DatabaseKey(database, Bytes.wrap(name)), 1, INSERTED));
    }
    return uses;
  }

  private static Use use(int database, Args args, int word, Set<KeyFlag> flags) {
    return new Use(new DatabaseKey(database, args.bytes(word)), word, flags);
  }

  /** The database that MOVE or COPY names; otherwise, or if that is invalid, the selected one. */
  private static int targetDatabase(DatabaseUse use, Args args, int selected) {
    long target = selected;
    for (int word = 2; use != DatabaseUse.SELECTED && word < args.count(); word++) {
      target = use.isNamedAt(args, word) ? args.longOr(word, selected) : target;
    }
    return target >= 0 && target < DatabaseSlots.COUNT ? (int) target : selected;
  }

  public static boolean spanSlots(List<Use> uses) {
    int first = uses.isEmpty() ? 0 : uses.getFirst().slot();
    return uses.stream().skip(1).anyMatch(use -> use.slot() != first);
  }

  /** Whether a request that names keys may reach others in any slot, as SORT's patterns do. */
  public static boolean reachesAnySlot(CommandSpec spec, Args args, int database) {
    return database == 0 && !spec.keys().isEmpty() && spec.crossing().usesUnnamedKeys(args);
  }
}
