package io.engramdb.node.pubsub;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EventClass;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeyEvents.Shape;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyInspector;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.shard.KeyChangeListener;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes keyspace events ({@code notify-keyspace-events}), on this node alone.
 *
 * <p>While a command runs, this class notes what happens to each key. When the command has run, its
 * {@link KeyEvents} say which events that makes. Expired and missed keys are reported at once. All
 * events leave through the {@link Outbox}, after the record of the change is committed. Shard
 * thread only.
 */
final class KeyspaceEvents implements KeyChangeListener {

  /** A key of a database. */
  private record Place(int database, Bytes key) {}

  /** What one key went through. */
  private static final class Changes {
    /** Names of events that the command's row does not know of. */
    private final List<String> others = new ArrayList<>(0);

    /** The type before the command, if the key was there and overwrites are reported. */
    @Nullable String oldType;

    boolean added;
    boolean existed;
    boolean toldNew;
    boolean gone;
    boolean expirySet;
    boolean expiryCleared;
  }

  /** Publishes to the listeners of this node. */
  interface Publisher {
    void publish(Bytes channel, byte[] payload);

    /** Names the key of the messages that follow. */
    default void concerns(int database, byte[] key) {}
  }

  private final Publisher publisher;

  private final FieldEvents fieldEvents;
  private final Keyspaces keyspaces;

  /** Whether the node replays its own log after a start, which causes no events. */
  private final BooleanSupplier loading;

  private final Map<Place, Changes> noted = new LinkedHashMap<>();

  /** The fields that the running command has changed, if they are reported. */
  private List<byte[]> fields = List.of();

  private int classes;
  private boolean byKey;

  /** OBJECT runs, which misses keys without telling. */
  private boolean looksOnly;

  private boolean byEvent;

  /** The key that is about to be removed because its time has passed, or for room. */
  private byte @Nullable [] expiring;

  /** The hash that is about to lose fields whose time has passed. */
  private byte @Nullable [] losingFields;

  KeyspaceEvents(Publisher publisher, Keyspaces keyspaces, BooleanSupplier loading) {
    this.loading = loading;
    this.keyspaces = keyspaces;
    this.publisher = publisher;
    fieldEvents = new FieldEvents(publisher);
  }

  /** The directive's letters. */
  void configure(String letters) {
    byKey = letters.indexOf('K') >= 0;
    byEvent = letters.indexOf('E') >= 0;
    fieldEvents.configure(letters);
    classes = byKey || byEvent || fieldEvents.isOn() ? EventClass.bits(letters) : 0;
    noted.clear();
  }

  boolean isOn() {
    return classes != 0;
  }

  // --- what keys go through

  @Override
  public void begin(CommandSpec spec, ClientState client) {
    noted.clear();
    fields = List.of();
    looksOnly = spec.events().shape() == Shape.NO_MISSES;
  }

  @Override
  public void tentativeEnds(boolean undone) {
    if (undone) {
      noted.clear();
    }
  }

  private Changes note(int database, byte[] key) {
    if (loading.getAsBoolean()) {
      return new Changes();
    }
    return noted.computeIfAbsent(new Place(database, Bytes.wrap(key)), unused -> new Changes());
  }

  @Override
  public void changingUnwatched(int database, Entry entry) {
    changing(database, entry);
  }

  @Override
  public void changing(int database, Entry entry) {
    byte[] key = entry.key();
    if (losingFields != null && Arrays.equals(losingFields, key)) {
      losingFields = null;
    } else if (expiring == null || !Arrays.equals(expiring, key)) {
      Changes changes = note(database, key);
      if (reportsOverwrites() && !changes.added && changes.oldType == null) {
        changes.oldType = entry.typeName();
      }
    }
  }

  boolean reportsOverwrites() {
    return (classes & (EventClass.OVERWRITTEN.bit() | EventClass.TYPE_CHANGED.bit())) != 0;
  }

  @Override
  public void fieldChanged(byte[] buffer, int offset, int length) {
    if (fieldEvents.isOn()) {
      fields = fields.isEmpty() ? new ArrayList<>() : fields;
      fields.add(Arrays.copyOfRange(buffer, offset, offset + length));
    }
  }

  @Override
  public void added(int database, Entry entry) {
    Changes changes = note(database, entry.key());
    changes.added = true;
    changes.gone = false;
  }

  @Override
  public void removing(int database, Entry entry) {
    byte[] key = entry.key();
    if (expiring != null && Arrays.equals(expiring, key)) {
      expiring = null;
      return;
    }
    Changes changes = note(database, key);
    changes.existed |= !changes.added;
    changes.gone = true;
  }

  @Override
  public void expirySet(int database, Entry entry) {
    note(database, entry.key()).expirySet = true;
  }

  @Override
  public void expiryCleared(int database, Entry entry) {
    note(database, entry.key()).expiryCleared = true;
  }

  @Override
  public void expired(int database, byte[] key) {
    expiring = key;
    tell(EventClass.EXPIRED, "expired", database, key);
  }

  @Override
  public void fieldsExpired(int database, byte[] key, List<byte[]> expired, boolean all) {
    List<byte[]> names = !fieldEvents.isOn() ? List.of() : all ? fieldsOf(database, key) : expired;
    tell(EventClass.HASH, "hexpired", database, key, names);
    if (all) {
      tell(EventClass.GENERIC, "del", database, key);
      expiring = key;
    } else {
      losingFields = key;
    }
  }

  private List<byte[]> fieldsOf(int database, byte[] key) {
    List<byte[]> names = new ArrayList<>();
    try {
      if (find(database, key) instanceof Entry entry
          && entry.peekValue() instanceof HashValue hash) {
        hash.visitAll((name, _, _) -> names.add(name.copy()));
      }
      return names;
    } catch (ColdReadException e) {
      // The hash must still expire, and its key's events still leave.
      return List.of();
    }
  }

  private @Nullable Entry find(int database, byte[] key) {
    return new KeyInspector(keyspaces.database(database)).find(key);
  }

  @Override
  public void evicted(int database, byte[] key) {
    expiring = key;
    tell(EventClass.EVICTED, "evicted", database, key);
  }

  @Override
  public void announced(int database, byte[] buffer, int offset, int length, String event) {
    note(database, Arrays.copyOfRange(buffer, offset, offset + length)).others.add(event);
  }

  @Override
  public void missed(int database, byte[] buffer, int offset, int length) {
    if ((classes & EventClass.MISSED.bit()) != 0 && !looksOnly) {
      byte[] key = Arrays.copyOfRange(buffer, offset, offset + length);
      tell(EventClass.MISSED, "keymiss", database, key);
    }
  }

  // --- what that is called

  @Override
  public void ran(CommandSpec spec, Args args, ClientState client) {
    if (noted.isEmpty()) {
      return;
    }
    int database = client.database;
    KeyEvents rule = spec.events();
    switch (rule.shape()) {
      case NO_WRITE, NO_MISSES, NONE -> {}
      case PAIRS -> tellPairs(rule, args, database, 1, args.count());
      case COUNTED_PAIRS -> tellPairs(rule, args, database, 2, 2 + 2 * (int) args.longAt(1));
      case RENAME -> tellTwo(args, database, "rename_from", "rename_to");
      case MOVE -> tellMove(args, database);
      case OUT_AND_IN -> tellOutAndIn(args, database);
      case IN_AND_OUT -> tellInAndOut(rule, args, database);
      default -> noted.forEach((place, changes) -> tellOne(rule, args, place, changes));
    }
    noted.clear();
  }

  private void tellOne(KeyEvents rule, Args args, Place place, Changes changes) {
    switch (rule.shape()) {
      case REMOVE -> tellGone(place, changes);
      case EXPIRY -> {
        if (changes.gone) {
          tellGone(place, changes);
        } else {
          tell(EventClass.GENERIC, changes.expirySet ? "expire" : "persist", place);
        }
      }
      case UPDATE -> {
        if (!changes.gone) {
          tellNew(place, changes);
          tell(rule.group(), rule.event(args), place);
          if (changes.expirySet || changes.expiryCleared) {
            tell(EventClass.GENERIC, changes.expirySet ? "expire" : "persist", place);
          }
        }
        tellGone(place, changes);
      }
      case EVENT_ONLY -> {
        tellNew(place, changes);
        tell(rule.group(), rule.event(args), place);
      }
      case STORE -> {
        if (!changes.gone) {
          // What is there is written over, even if the keyspace sees it go and come.
          tellNew(place, changes.existed ? null : changes);
          tellOverwritten(place, changes);
          tell(rule.group(), rule.event(args), place);
        }
        tellGone(place, changes);
      }
      default -> {
        tellNew(place, changes);
        if (rule.shape() == Shape.SET) {
          tellOverwritten(place, changes);
        }
        boolean overdue = rule.shape() == Shape.RESTORE && changes.gone;
        if (rule.shape() != Shape.ANNOUNCED && !overdue) {
          tell(rule.group(), rule.event(args), place);
        }
        if (rule.shape() == Shape.RESTORE) {
          tellOverwritten(place, changes);
        }
        changes.others.forEach(event -> tell(rule.group(), event, place));
        if (rule.shape() == Shape.SET && changes.expirySet) {
          tell(EventClass.GENERIC, "expire", place);
        }
        tellGone(place, changes);
      }
    }
  }

  private void tellNew(Place place, @Nullable Changes changes) {
    if (changes != null && changes.added && !changes.toldNew) {
      changes.toldNew = true;
      tell(EventClass.NEW, "new", place);
    }
  }

  private void tellOverwritten(Place place, @Nullable Changes changes) {
    Entry entry = reportsOverwrites() ? find(place.database, place.key.array()) : null;
    if (changes == null || entry == null) {
      return;
    }
    String type = entry.typeName();
    if (changes.oldType != null) {
      tell(EventClass.OVERWRITTEN, "overwritten", place);
      if (!type.equals(changes.oldType)) {
        tell(EventClass.TYPE_CHANGED, "type_changed", place);
      }
    }
    // MSET may name the key again.
    changes.oldType = type;
  }

  private void tellGone(Place place, @Nullable Changes changes) {
    if (changes != null && changes.gone) {
      tell(EventClass.GENERIC, "del", place);
    }
  }

  private void tellPairs(KeyEvents rule, Args args, int database, int from, int to) {
    for (int i = from; i + 1 < to; i += 2) {
      Place place = new Place(database, args.bytes(i));
      Changes changes = noted.get(place);
      tellNew(place, changes);
      tellOverwritten(place, changes);
      if (changes != null && changes.expirySet) {
        tell(EventClass.GENERIC, "expire", place);
      }
      tell(rule.group(), rule.event(args), place);
    }
  }

  private void tellTwo(Args args, int database, String from, String to) {
    Place source = new Place(database, args.bytes(1));
    Place target = new Place(database, args.bytes(2));
    tellNew(target, noted.get(target));
    tell(EventClass.GENERIC, from, source);
    tell(EventClass.GENERIC, to, target);
    tellOverwritten(target, noted.get(target));
  }

  private void tellMove(Args args, int database) {
    Place source = new Place(database, args.bytes(1));
    Place target = new Place((int) args.longAt(2), args.bytes(1));
    tellNew(target, noted.get(target));
    tell(EventClass.GENERIC, "move_from", source);
    tell(EventClass.GENERIC, "move_to", target);
  }

  private void tellOutAndIn(Args args, int database) {
    Place source = new Place(database, args.bytes(1));
    Place target = new Place(database, args.bytes(2));
    tell(EventClass.SET, "srem", source);
    tellGone(source, noted.get(source));
    Changes changes = noted.get(target);
    if (changes != null) {
      tellNew(target, changes);
      tell(EventClass.SET, "sadd", target);
    }
  }

  private void tellInAndOut(KeyEvents rule, Args args, int database) {
    Place source = new Place(database, args.bytes(1));
    Place target = new Place(database, args.bytes(2));
    // RPOPLPUSH names no sides.
    boolean left = args.count() < 5 || args.is(4, "LEFT");
    tellNew(target, noted.get(target));
    tell(EventClass.LIST, left ? "lpush" : "rpush", target);
    tell(EventClass.LIST, rule.event(args), source);
    tellGone(source, noted.get(source));
  }

  private void tell(EventClass group, String event, Place place) {
    tell(
        group,
        event,
        place.database,
        place.key.array(),
        group == EventClass.HASH ? fields : List.of());
  }

  private void tell(EventClass group, String event, int database, byte[] key) {
    tell(group, event, database, key, List.of());
  }

  /** Keys that a slot move copies or cleans up are hidden, and cause no events. */
  private void tell(EventClass group, String event, int database, byte[] key, List<byte[]> names) {
    if ((classes & group.bit()) == 0
        || keyspaces.isHidden(database, key)
        || loading.getAsBoolean()) {
      return;
    }
    publisher.concerns(database, key);
    byte[] word = event.getBytes(StandardCharsets.US_ASCII);
    if (byKey) {
      publisher.publish(channel("__keyspace@", database, key), word);
    }
    if (byEvent) {
      publisher.publish(channel("__keyevent@", database, word), key);
    }
    if (!names.isEmpty()) {
      fieldEvents.publish(word, database, key, names);
    }
  }

  static Bytes channel(String prefix, int database, byte[] tail) {
    byte[] head = (prefix + database + "__:").getBytes(StandardCharsets.US_ASCII);
    byte[] name = Arrays.copyOf(head, head.length + tail.length);
    System.arraycopy(tail, 0, name, head.length, tail.length);
    return Bytes.wrap(name);
  }
}
