package io.engramdb.control.platform.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads the end of a log file. */
final class LogTail {
  private LogTail() {}

  /** Starts at a whole line if there is one. A member that has never run has an empty log. */
  static String read(Path file, int maxBytes) throws IOException {
    try (SeekableByteChannel channel = Files.newByteChannel(file)) {
      long start = Math.max(0, channel.size() - maxBytes);
      String text =
          new String(Channels.newInputStream(channel.position(start)).readNBytes(maxBytes), UTF_8);
      return start == 0 ? text : text.substring(text.stripTrailing().indexOf('\n') + 1);
    } catch (NoSuchFileException e) {
      return "";
    }
  }
}
