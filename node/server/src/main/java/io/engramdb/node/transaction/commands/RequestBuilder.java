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
final class RequestBuilder {
  private final List<byte[]> words = new ArrayList<>();

  RequestBuilder(String command) {
    add(command);
  }

  RequestBuilder(String command, DatabaseKey key) {
    add(command).add(key);
  }

  RequestBuilder add(byte[] word) {
    words.add(word);
    return this;
  }

  RequestBuilder add(String word) {
    return add(Resp.ascii(word));
  }

  RequestBuilder add(long number) {
    return add(Numbers.bytes(number));
  }

  RequestBuilder add(DatabaseKey key) {
    return add(key.name().array());
  }

  RequestBuilder addAll(List<byte[]> more) {
    words.addAll(more);
    return this;
  }

  /** Adds the words of a request from {@code from} to before {@code to}. */
  RequestBuilder addAll(Args args, int from, int to) {
    IntStream.range(from, to).mapToObj(args::copy).forEach(words::add);
    return this;
  }

  /** Adds the number of keys, and the keys. */
  RequestBuilder addCounted(List<DatabaseKey> keys) {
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
