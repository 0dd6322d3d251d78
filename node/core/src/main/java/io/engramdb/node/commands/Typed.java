package io.engramdb.node.commands;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.StringValue;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Look-ups by a word of the request, and values as the type that a command works on. */
final class Typed {

  private Typed() {}

  /** The entry of the key at that word, as a read: it counts as an access. */
  static @Nullable Entry read(ExecutionContext cx, Args args, int word) {
    return cx.db().read(args.array(), args.offset(word), args.length(word));
  }

  /** As {@link #read}, for one of any number of collections that a command holds at once. */
  static @Nullable Entry readOperand(ExecutionContext cx, Args args, int word) {
    Entry entry = read(cx, args, word);
    if (entry != null) {
      cx.memory().reserve(entry.openingBytes());
    }
    return entry;
  }

  /** The entry of the key at that word, for a command that will change it. */
  static @Nullable Entry find(ExecutionContext cx, Args args, int word) {
    return cx.db().find(args.array(), args.offset(word), args.length(word));
  }

  /** As {@link #read}, if the command has no other key: see {@link Keyspace#readOne}. */
  static @Nullable Entry readOne(ExecutionContext cx, Args args) {
    return cx.db().readOne(args.array(), args.offset(1), args.length(1));
  }

  /** As {@link #find}, if the command has no other key: see {@link Keyspace#findOne}. */
  static @Nullable Entry findOne(ExecutionContext cx, Args args) {
    return cx.db().findOne(args.array(), args.offset(1), args.length(1));
  }

  /** The string of an entry until its key is overwritten or removed, null for no entry. */
  static @Nullable StringValue string(@Nullable Entry entry) {
    if (entry == null) {
      return null;
    }
    if (entry.stringObject() instanceof StringValue string) {
      return string;
    }
    if (entry.value() instanceof StringValue string) {
      return string;
    }
    throw CommandError.WRONG_TYPE;
  }

  /** The length of {@link #string}, without a copy; 0 for no entry. */
  static int stringLength(@Nullable Entry entry) {
    if (entry != null && entry.isShortString()) {
      return entry.stringLength();
    }
    StringValue string = string(entry);
    return string == null ? 0 : string.length();
  }

  /** Bytes of {@link #string} from a position within it on, until the next change. No copy. */
  static ByteRange stringPiece(Entry entry, int position) {
    return entry.isShortString()
        ? new ByteRange(
            entry.stringArray(), entry.stringOffset() + position, entry.stringLength() - position)
        : Objects.requireNonNull(string(entry)).pieceAt(position);
  }

  /** The hash of an entry, null for no entry; WRONGTYPE otherwise. */
  static @Nullable HashValue hash(@Nullable Entry entry) {
    if (entry == null) {
      return null;
    }
    if (entry.value() instanceof HashValue hash) {
      return hash;
    }
    throw CommandError.WRONG_TYPE;
  }

  /** The list of an entry, null for no entry; WRONGTYPE otherwise. */
  static @Nullable ListValue list(@Nullable Entry entry) {
    if (entry == null) {
      return null;
    }
    if (entry.value() instanceof ListValue list) {
      return list;
    }
    throw CommandError.WRONG_TYPE;
  }

  /** The set of an entry, null for no entry; WRONGTYPE otherwise. */
  static @Nullable SetValue set(@Nullable Entry entry) {
    if (entry == null) {
      return null;
    }
    if (entry.value() instanceof SetValue set) {
      return set;
    }
    throw CommandError.WRONG_TYPE;
  }

  /** The sorted set of an entry, null for no entry; WRONGTYPE otherwise. */
  static @Nullable SortedSetValue sortedSet(@Nullable Entry entry) {
    if (entry == null) {
      return null;
    }
    if (entry.value() instanceof SortedSetValue set) {
      return set;
    }
    throw CommandError.WRONG_TYPE;
  }

  /** The stream of an entry, null for no entry; WRONGTYPE otherwise. */
  static @Nullable StreamValue stream(@Nullable Entry entry) {
    if (entry == null) {
      return null;
    }
    if (entry.value() instanceof StreamValue stream) {
      return stream;
    }
    throw CommandError.WRONG_TYPE;
  }

  /** One word as a range; valid while the command runs. */
  static ByteRange range(Args args, int word) {
    return new ByteRange(args.array(), args.offset(word), args.length(word));
  }
}
