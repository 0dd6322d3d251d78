package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/**
 * How a command multiplies its arguments in memory. The executor requests this much before it calls
 * the handler, which requests what depends on the stored data itself.
 *
 * @param grows whether the arguments become data
 * @param copies how often they are copied besides that, for example into the effect
 * @param wordBytes the overhead of each argument
 */
@NullMarked
public record MemoryCost(boolean grows, int copies, int wordBytes) implements CommandTrait {
  /** The table node, key header or temporary object that an argument may become. */
  public static final int WORD_BYTES = 32;

  /** A watched key or a subscription in the tables of the client and of the shard. */
  private static final int REGISTRATION_BYTES = ConnectedClient.NAME_BYTES;

  /** The arguments are copied once, into the effect or the reply. */
  public static final MemoryCost COPIED = new MemoryCost(false, 1, WORD_BYTES);

  /** The arguments become data, and are copied into the effect. */
  public static final MemoryCost STORED = COPIED.growing();

  /** As {@link #STORED}, into a form that has no object for each argument. */
  public static final MemoryCost PACKED = new MemoryCost(true, 1, 0);

  /** The arguments are decoded and then looked up, or kept in the client's state. */
  public static final MemoryCost COPIED_TWICE = new MemoryCost(false, 2, WORD_BYTES);

  /** As {@link #STORED}, but the element is built in steps. */
  public static final MemoryCost ASSEMBLED = COPIED_TWICE.growing();

  /** The arguments are parsed as text. */
  public static final MemoryCost PARSED = new MemoryCost(false, 4, WORD_BYTES);

  /** The arguments are compiled into rules and patterns. */
  public static final MemoryCost COMPILED = new MemoryCost(false, 8, REGISTRATION_BYTES);

  /** The message, its copy for other nodes, and the pages for subscribers. */
  public static final MemoryCost PUBLISHED = new MemoryCost(false, 3, WORD_BYTES);

  /** Each argument becomes a watched key or a subscription. */
  public static final MemoryCost REGISTERED = new MemoryCost(false, 2, REGISTRATION_BYTES);

  /** A blocked client keeps its request, and is registered under each key. */
  public static final MemoryCost WAITING = new MemoryCost(false, 2, REGISTRATION_BYTES / 2);

  /** The same cost for a command whose arguments also become data. */
  public MemoryCost growing() {
    return new MemoryCost(true, copies, wordBytes);
  }
}
