package io.engramdb.node.sketch;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.Value;
import org.jspecify.annotations.Nullable;

/** Looks up the keys of one type, and answers with that type's errors. */
public record SketchKeys<T extends ModuleValue>(
    Class<T> type, CommandError missing, CommandError exists) {

  public T cast(Value value) {
    if (!type.isInstance(value)) {
      throw CommandError.WRONG_TYPE;
    }
    return type.cast(value);
  }

  /** Reads the key at that word, if it exists. */
  public @Nullable T read(ExecutionContext context, Args args, int word) {
    Entry entry = context.db().read(args.array(), args.offset(word), args.length(word));
    return entry == null ? null : cast(entry.valueToRead());
  }

  /** Reads the key at that word, which must exist. */
  public T require(ExecutionContext context, Args args, int word) {
    T value = read(context, args, word);
    if (value == null) {
      throw missing;
    }
    return value;
  }

  /** Finds the request's first key for a change. */
  public @Nullable Entry find(ExecutionContext context, Args args) {
    return context.db().find(args.array(), args.offset(1), args.length(1));
  }

  /** As {@link #find}, for a key that must exist. */
  public Entry findExisting(ExecutionContext context, Args args) {
    Entry entry = find(context, args);
    if (entry == null) {
      throw missing;
    }
    return entry;
  }

  public void requireAbsent(ExecutionContext context, Args args) {
    Entry entry = find(context, args);
    if (entry != null) {
      throw type.isInstance(entry.value()) ? exists : CommandError.WRONG_TYPE;
    }
  }

  /** Adds the request's first key, which is known to be absent. */
  public void add(ExecutionContext context, Args args, T value) {
    context.db().add(args.array(), args.offset(1), args.length(1), value);
  }
}
