package io.engramdb.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads a file of prepared commands. Each entry has the expected size of the reply and the size of
 * the command, as big-endian 32-bit numbers, and then the command in RESP.
 */
final class Recording {
  private Recording() {}

  static List<RespWire.Unit> read(Path file) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(file));
    List<RespWire.Unit> units = new ArrayList<>();
    while (in.remaining() >= 2 * Integer.BYTES) {
      int replyBytes = in.getInt();
      int commandBytes = in.getInt();
      if (replyBytes <= 0 || commandBytes <= 0 || commandBytes > in.remaining()) {
        throw new IOException(file + ": entry " + units.size() + " is damaged");
      }
      byte[] command = new byte[commandBytes];
      in.get(command);
      units.add(RespWire.Unit.recorded(command, replyBytes));
    }
    if (units.isEmpty() || in.hasRemaining()) {
      throw new IOException(file + " is empty or truncated");
    }
    return units;
  }
}
