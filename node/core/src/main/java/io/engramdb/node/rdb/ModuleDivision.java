package io.engramdb.node.rdb;

import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueDivider;
import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.ModuleItems;
import io.engramdb.snapshot.rdb.RdbKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Converts values of divisible types into the commands that build them at an absent key. */
@NullMarked
public final class ModuleDivision {
  private final ModuleTypes types;
  private final ValueDivider.Sink commands;

  public ModuleDivision(ModuleTypes types, ValueDivider.Sink commands) {
    this.types = types;
    this.commands = commands;
  }

  /** Divides the items as they are read. Commands may precede the refusal of a malformed value. */
  public void divide(byte[] key, String module, int encodingVersion, ModuleItems items)
      throws IOException {
    // A divider holds one part, so its requests for memory need no account.
    ModuleRdb.Input in = new ModuleRdb.Input(items, _ -> {});
    try {
      types.dividerOf(module).divide(key, in, encodingVersion, this::send);
      in.requireEnd();
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    } catch (IOException e) {
      throw ModuleRdb.malformed(module, encodingVersion, e);
    }
  }

  /** Divides a value in memory, which a second thread saves meanwhile. */
  public void divide(byte[] key, Value value) throws IOException {
    RdbPipe.run(to -> ValueToRdb.say(new RdbKey(0, key, RdbKey.NO_EXPIRY), value, to), new Keys());
  }

  private void send(byte[][] words) {
    try {
      commands.send(words);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final class Keys extends KeyVisitor {
    @Override
    public long wholeModuleBytes(String module) {
      return 0;
    }

    @Override
    public void largeModule(RdbKey key, String module, int encodingVersion, ModuleItems items)
        throws IOException {
      divide(key.name(), module, encodingVersion, items);
    }

    @Override
    protected void begin(RdbKey key, Kind kind, long count) {
      throw new IllegalArgumentException("the value is not divisible");
    }
  }
}
