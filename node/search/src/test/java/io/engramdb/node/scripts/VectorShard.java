package io.engramdb.node.scripts;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.rdb.DatasetDigest;
import io.engramdb.testing.Seeds;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/** A shard for the tests of vector sets, with seeded vectors. */
@NullMarked
final class VectorShard {
  final TestShard shard = new TestShard(2, 1_000_000, 1);
  final Random random = new Random(Seeds.or(67));

  VectorShard() {
    shard.keyspaces().features().set(FeatureVersion.LATEST);
  }

  static Args args(String request) {
    return TestShard.args(List.of(request.split(" ", -1)));
  }

  Reply run(String request) {
    return run(args(request));
  }

  Reply run(Args request) {
    Reply reply = shard.execute(request);
    assertTrue(reply.type() != '-', () -> request.text(0) + ": " + reply);
    return reply;
  }

  List<String> texts(String request) {
    return run(request).elements().stream().map(Reply::text).toList();
  }

  void restore(String key, String payload) {
    run(TestShard.args(List.of("RESTORE", key, "0", payload, "REPLACE")));
  }

  ModuleValue value(String key) {
    Entry entry = shard.keyspaces().database(0).inspect(key.getBytes(US_ASCII));
    return (ModuleValue) requireNonNull(entry).value();
  }

  String digest(String key) {
    return DatasetDigest.of(value(key), false);
  }

  /** No component is 0. */
  int[] vector(int dimensions) {
    return random.ints(dimensions, -50, 50).map(each -> 2 * each + 1).toArray();
  }

  static String values(int[] vector) {
    StringBuilder text = new StringBuilder("VALUES " + vector.length);
    Arrays.stream(vector).forEach(each -> text.append(' ').append(each));
    return text.toString();
  }
}
