package io.engramdb.node.command;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A named combination of traits. A row adds the columns that its preset leaves open, and a later
 * trait replaces an earlier one of the same column.
 */
@NullMarked
public record Traits(List<CommandTrait> parts) implements CommandTrait {
  /** Reads the values of its keys. */
  public static final Traits READS =
      of(MemoryCost.COPIED, Routing.BY_KEY, ColdReads.VALUES, KeyEvents.NO_WRITE);

  /** Changes its keys without adding data. The row adds its {@link KeyEvents}. */
  public static final Traits CHANGES = of(MemoryCost.COPIED, Routing.BY_KEY, ColdReads.VALUES);

  /** Stores its arguments under its keys. The row adds its {@link KeyEvents}. */
  public static final Traits STORES = of(CHANGES, MemoryCost.STORED);

  /** Names no key and uses no data. The row adds its {@link Routing}. */
  public static final Traits KEYLESS = of(MemoryCost.PARSED, ColdReads.NONE, KeyEvents.NO_WRITE);

  /** A {@link #KEYLESS} command that the endpoint sends to {@link Routing#ANCHOR}. */
  public static final Traits ON_ANCHOR = of(KEYLESS, Routing.ANCHOR);

  /** Combines traits, for a preset of one family. */
  public static Traits of(CommandTrait... parts) {
    return new Traits(List.of(parts));
  }
}
