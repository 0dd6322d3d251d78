package io.engramdb.node.resharding;

import io.engramdb.node.base.SpoolFile;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** A queue of commands in a {@link SpoolFile}. One thread. */
@NullMarked
public final class CommandSpool implements Closeable {
  /** Receives commands. */
  public interface Sink {
    void accept(byte[]... command) throws IOException;
  }

  private final SpoolFile file;
  private final DataOutputStream out;
  private long count;

  public CommandSpool(Path directory) throws IOException {
    file = new SpoolFile(directory);
    out = new DataOutputStream(file.output());
  }

  void add(byte[]... command) throws IOException {
    out.writeInt(command.length);
    for (byte[] argument : command) {
      out.writeInt(argument.length);
      out.write(argument);
    }
    count++;
  }

  /** Passes on all commands in order and empties the file. */
  void drainTo(Sink sink) throws IOException {
    DataInputStream in = new DataInputStream(file.input());
    for (; count > 0; count--) {
      byte[][] command = new byte[in.readInt()][];
      for (int i = 0; i < command.length; i++) {
        command[i] = new byte[in.readInt()];
        in.readFully(command[i]);
      }
      sink.accept(command);
    }
    file.clear();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
