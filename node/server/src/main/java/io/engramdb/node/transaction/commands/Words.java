package io.engramdb.node.transaction.commands;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.transaction.common.Resp;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Builds a request of the coordinator's own. */
final class Words {
  private final List<byte[]> words = new ArrayList<>();

  Words(String command) {
    add(command);
  }

  Words(String command, DatabaseKey key) {
    add(command).add(key);
  }

  Words add(byte[] word) {
    words.add(word);
    return this;
  }

  Words add(String word) {
    return add(Resp.ascii(word));
  }

  Words add(long number) {
    return add(Numbers.bytes(number));
  }

  Words add(DatabaseKey key) {
    return add(key.name().array());
  }

  Words addAll(List<byte[]> more) {
    words.addAll(more);
    return this;
  }

  /** Adds the words of a request from {@code from} to before {@code to}. */
  Words addAll(Args args, int from, int to) {
    IntStream.range(from, to).mapToObj(args::copy).forEach(words::add);
    return this;
  }

  /** Adds the number of keys, and the keys. */
  Words addCounted(List<DatabaseKey> keys) {
    add(keys.size());
    keys.forEach(this::add);
    return this;
  }

  Args toArgs() {
    return Args.of(words.toArray(byte[][]::new));
  }

  /** The elements of an array of bulk strings. */
  static List<byte[]> ofReply(byte[] array) {
    return EncodedReply.elements(array).stream().map(Resp::bulk).toList();
  }
}
