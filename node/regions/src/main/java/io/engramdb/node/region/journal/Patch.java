package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.command.Args;
import io.engramdb.node.engine.value.ByteDifference;
import java.util.ArrayList;
import java.util.List;

/** Commands on one key, and about how many bytes they take in the log. */
final class Patch {
  static final int WORD_BYTES = 2;

  private final byte[] key;
  private final List<Args> commands = new ArrayList<>();
  private long sizeBytes;

  Patch(byte[] key) {
    this.key = key;
  }

  List<Args> commands() {
    return commands;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /** The size of a command without arguments. */
  int commandBytes() {
    return ByteDifference.COMMAND_BYTES + key.length;
  }

  void add(String name, byte[]... arguments) {
    byte[][] words = new byte[2 + arguments.length][];
    words[0] = word(name);
    words[1] = key;
    System.arraycopy(arguments, 0, words, 2, arguments.length);
    addCommand(words);
  }

  void addUnlessEmpty(String name, List<byte[]> arguments) {
    if (!arguments.isEmpty()) {
      add(name, arguments.toArray(byte[][]::new));
    }
  }

  void addCommand(byte[][] words) {
    commands.add(Args.of(words));
    sizeBytes += commandBytes();
    for (int i = 2; i < words.length; i++) {
      sizeBytes += WORD_BYTES + words[i].length;
    }
  }

  static byte[] word(String text) {
    return text.getBytes(US_ASCII);
  }
}
