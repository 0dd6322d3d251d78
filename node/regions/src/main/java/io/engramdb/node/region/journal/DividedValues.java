package io.engramdb.node.region.journal;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueDivider;
import io.engramdb.node.rdb.ModuleDivision;
import io.engramdb.node.region.OperationCommand;
import io.engramdb.node.shard.OperationRunner;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Turns a divisible value into commands, and builds it from them again. Any thread. */
final class DividedValues {
  private DividedValues() {}

  static void divide(byte[] key, Value value, ModuleTypes types, ValueDivider.Sink commands) {
    try {
      new ModuleDivision(types, commands).divide(key, value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs the next command on the value so far, which is null before the first. */
  static Value extend(byte[] key, @Nullable Value begun, Args command, ModuleTypes types) {
    Keyspaces scratch = new Keyspaces(1, null);
    scratch.modules().register(types);
    if (begun != null) {
      scratch.database(0).add(key, 0, key.length, begun);
      scratch.endCommand();
    }
    CommandError error =
        OperationRunner.scratch(OperationCommand.TABLE, scratch).run(0, command, 0);
    Entry entry = scratch.database(0).inspect(key);
    if (error != null || entry == null) {
      throw new IllegalArgumentException("the base of a journal cannot be built", error);
    }
    return entry.peekValue();
  }
}
