package io.engramdb.node.shard;

import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ChunkedWord;
import io.engramdb.node.command.StringValues;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Parses the body of a whole or joined record, as {@link EffectCodec} defines it, in place. */
@NullMarked
final class EffectScanner {

  /** What a body consists of. Brackets and labels refer to the commands before them. */
  enum Item {
    COMMAND,
    BRACKET,
    LABEL,
    END
  }

  private final byte[] body;
  private final Map<Integer, ChunkedBytes.Pin> chunked;
  private final Args args = new Args();
  private int at;
  private int effectCount;
  private int database;
  private int span;
  private int cause;
  private int originLength;

  EffectScanner(byte[] body, int from) {
    this(body, from, Map.of());
  }

  /**
   * A scanner for one pass, which closes the pins as it advances.
   *
   * @param chunked the words whose bytes the body leaves out, by the offset that they would have
   */
  EffectScanner(byte[] body, int from, Map<Integer, ChunkedBytes.Pin> chunked) {
    this.body = body;
    this.chunked = chunked;
    at = from;
  }

  /** Where the next item begins. */
  int offset() {
    return at;
  }

  /** Continues at an earlier {@link #offset}. */
  void seek(int offset) {
    at = offset;
  }

  /** Advances to the next item, past any receipts. */
  Item next() {
    Item item = parse();
    while (item == Item.LABEL && cause == EffectCodec.RECEIPT) {
      item = parse();
    }
    return item;
  }

  private Item parse() {
    if (at == body.length) {
      args.reset(body);
      return Item.END;
    }
    int first = varint();
    int words = varint();
    if (words > 0) {
      effectCount++;
      database = first;
      args.reset(body);
      for (int i = 0; i < words; i++) {
        addWord(varint());
      }
      return Item.COMMAND;
    }
    if (first > 0) {
      effectCount++;
      span = first;
      return Item.BRACKET;
    }
    span = varint();
    cause = varint();
    originLength = varint();
    skip(originLength);
    return Item.LABEL;
  }

  /** Advances to the next command; false if there is none. */
  boolean nextCommand() {
    Item item = next();
    while (item == Item.BRACKET || item == Item.LABEL) {
      item = next();
    }
    return item == Item.COMMAND;
  }

  /** The current command's database. */
  int database() {
    return database;
  }

  /** The current command, valid until the scanner advances. */
  Args args() {
    return args;
  }

  /** How many of the preceding commands the current bracket or label covers. */
  int span() {
    return span;
  }

  /** The content of the current label. */
  Provenance provenance() {
    String origin = new String(body, at - originLength, originLength, StandardCharsets.UTF_8);
    return new Provenance(Provenance.Cause.of(cause), origin);
  }

  /** The commands and brackets so far, as the record's header counts them. */
  int effectCount() {
    return effectCount;
  }

  private void addWord(int length) {
    ChunkedBytes.Pin pin = length < StringValues.MIN_CHUNKED_BYTES ? null : chunked.get(at);
    if (pin != null) {
      args.add(new ChunkedWord(pin, null));
    } else {
      skip(length);
      args.add(at - length, length);
    }
  }

  private void skip(int length) {
    if (length < 0 || length > body.length - at) {
      throw new IllegalStateException("an effect extends beyond the end of its record");
    }
    at += length;
  }

  private int varint() {
    int value = 0;
    int shift = 0;
    byte next;
    do {
      next = body[at++];
      value |= (next & 0x7F) << shift;
      shift += 7;
    } while (next < 0);
    return value;
  }
}
