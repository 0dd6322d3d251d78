package io.engramdb.node.command;

import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * The keyspace events that a command's changes cause. The keyspace reports what happened to each
 * key, so handlers need not announce events. Upstream: the calls of {@code notifyKeyspaceEvent} in
 * Redis 7.2.
 *
 * @param naming returns the event's name for a request
 */
@NullMarked
public record KeyEvents(Shape shape, EventClass group, Function<Args, String> naming)
    implements CommandTrait {

  /** For a command that is no write. The table rejects it in the row of a write. */
  public static final KeyEvents NO_WRITE = withoutName(Shape.NO_WRITE);

  /** As {@link #NO_WRITE}, and a missing key causes no {@code keymiss} event. */
  public static final KeyEvents NO_MISSES = withoutName(Shape.NO_MISSES);

  /** For a write that causes no events. */
  public static final KeyEvents NONE = withoutName(Shape.NONE);

  /** {@code del} for each key that is gone. */
  public static final KeyEvents REMOVAL = withoutName(Shape.REMOVE);

  /** {@code expire}, {@code persist} or {@code del}, whichever happened to the key. */
  public static final KeyEvents EXPIRY = withoutName(Shape.EXPIRY);

  /** How the events follow from the changes of the keys. */
  public enum Shape {
    NO_WRITE,
    NO_MISSES,
    NONE,
    REMOVE,
    EXPIRY,
    /** The event for each changed key, then {@code del} if the key is gone. */
    EACH_KEY,
    /** The event for each changed key, and nothing more if the key is gone. */
    EVENT_ONLY,
    /** Only the events that the handler announces, then {@code del} if the key is gone. */
    ANNOUNCED,
    /** The event, then {@code overwritten}; only {@code del} for a key that is gone. */
    RESTORE,
    /** {@code overwritten}, the event, then {@code expire} if an expiry time was set. */
    SET,
    /** The event, or {@code del} if the destination is gone. */
    STORE,
    /** The event for each pair of key and value in the request. */
    PAIRS,
    /** The same after a count of pairs, preceded by {@code expire} if an expiry time was set. */
    COUNTED_PAIRS,
    /** The event, then {@code expire} or {@code persist}; only {@code del} if the key is gone. */
    UPDATE,
    /** {@code rename_from} and {@code rename_to}. */
    RENAME,
    /** {@code move_from} and {@code move_to}. */
    MOVE,
    /** A member leaves the first set, then enters the second. */
    OUT_AND_IN,
    /** An element enters the second list, then leaves the first. */
    IN_AND_OUT
  }

  /** One event for each changed key. */
  public static KeyEvents events(EventClass group, String name) {
    return events(Shape.EACH_KEY, group, name);
  }

  /** One event for each changed key, whose name depends on the request. */
  public static KeyEvents events(EventClass group, Function<Args, String> naming) {
    return new KeyEvents(Shape.EACH_KEY, group, naming);
  }

  /** Events of another shape. */
  public static KeyEvents events(Shape shape, EventClass group, String name) {
    return new KeyEvents(shape, group, _ -> name);
  }

  /** The events that the handler announces to the keyspace. */
  public static KeyEvents announced(EventClass group) {
    return events(Shape.ANNOUNCED, group, "");
  }

  /** For a shape that determines the names of its events. */
  public static KeyEvents withoutName(Shape shape) {
    return events(shape, EventClass.GENERIC, "");
  }

  /** The name of the event that a request causes. */
  public String event(Args args) {
    return naming.apply(args);
  }
}
