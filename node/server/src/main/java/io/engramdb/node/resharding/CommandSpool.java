package io.engramdb.node.resharding;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;

/** A queue of commands in a temporary file, which is unlinked when it is opened. One thread. */
@NullMarked
final class CommandSpool implements Closeable {
  /** Receives commands. */
  interface Sink {
    void accept(byte[]... command) throws IOException;
  }

  private final FileChannel file;
  private final DataOutputStream out;
  private long count;

  CommandSpool(Path directory) throws IOException {
    file =
        FileChannel.open(
            Files.createTempFile(directory, "slot-import", ".tmp"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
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
    out.flush();
    DataInputStream in =
        new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0))));
    for (; count > 0; count--) {
      byte[][] command = new byte[in.readInt()][];
      for (int i = 0; i < command.length; i++) {
        command[i] = new byte[in.readInt()];
        in.readFully(command[i]);
      }
      sink.accept(command);
    }
    file.truncate(0);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
