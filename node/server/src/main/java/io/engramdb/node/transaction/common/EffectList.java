package io.engramdb.node.transaction.common;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.transaction.v1.Command;
import java.util.ArrayList;
import java.util.List;

/** Collects the effects of commands as messages. */
public final class EffectList implements EffectRecorder {
  private final List<Command> effects = new ArrayList<>();
  private Command.Builder open = Command.newBuilder();
  private int wordsMissing;

  /** Returns the effects since the last call. */
  public List<Command> take() {
    List<Command> taken = List.copyOf(effects);
    effects.clear();
    return taken;
  }

  @Override
  public void begin(int database, byte[] name, int argumentCount) {
    open = Command.newBuilder().setDatabase(database);
    wordsMissing = argumentCount + 1;
    argument(name);
  }

  @Override
  public void argument(byte[] buffer, int offset, int length) {
    add(ByteString.copyFrom(buffer, offset, length));
  }

  @Override
  public void argument(ChunkedBytes.Pin string) {
    add(Protos.wordOf(string));
  }

  private void add(ByteString word) {
    open.addWords(word);
    if (--wordsMissing == 0) {
      effects.add(open.build());
    }
  }

  @Override
  public void argument(long value) {
    argument(Numbers.bytes(value));
  }
}
