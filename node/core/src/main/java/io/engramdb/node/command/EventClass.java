package io.engramdb.node.command;

/** The classes of events of keys, each a letter of {@code notify-keyspace-events}. */
public enum EventClass {
  GENERIC('g'),
  STRING('$'),
  LIST('l'),
  SET('s'),
  HASH('h'),
  SORTED_SET('z'),
  EXPIRED('x'),
  EVICTED('e'),
  STREAM('t'),
  MODULE('d'),
  ARRAY('a'),
  MISSED('m'),
  NEW('n'),
  OVERWRITTEN('o'),
  TYPE_CHANGED('c'),
  /** For events that Redis' module sends in one of these classes and Valkey's in the other. */
  MODULE_OR_GENERIC('d');

  private final char letter;

  EventClass(char letter) {
    this.letter = letter;
  }

  /** Its bit in a set of classes. */
  public int bit() {
    return 1 << ordinal();
  }

  /** The classes that letters name; {@code A} stands for all but m, n, o and c. */
  public static int bits(String letters) {
    int bits = 0;
    for (EventClass each : values()) {
      boolean ofAll = "mnoc".indexOf(each.letter) < 0 && letters.indexOf('A') >= 0;
      if (ofAll || letters.indexOf(each.letter) >= 0) {
        bits |= each.bit();
      }
    }
    return (bits & GENERIC.bit()) == 0 ? bits : bits | MODULE_OR_GENERIC.bit();
  }
}
