package io.engramdb.node.scripts;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.ValueCodec;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.sketch.cuckoo.CuckooParameters;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A shard for the tests of the sketches, with the checks that they share. */
@NullMarked
final class SketchShard {
  static final String TOO_LONG = "ERR the request would run too long";

  final TestShard shard = new TestShard(2, 1_000_000, 1);
  final Random random = new Random(Seeds.or(1));

  SketchShard() {
    shard.keyspaces().features().set(FeatureVersion.LATEST);
  }

  /** Runs a request whose words are separated by spaces, followed by these. */
  Reply run(String request, List<?> more) {
    List<String> words = new ArrayList<>(List.of(request.split(" ", -1)));
    more.forEach(word -> words.add(word.toString()));
    return shard.execute(TestShard.args(words));
  }

  Reply run(String request) {
    return run(request, List.of());
  }

  /** The elements of a reply, which must be numbers. */
  double[] numbers(String request, List<?> more) {
    Reply reply = run(request, more);
    assertEquals('*', reply.type(), reply::toString);
    return reply.elements().stream().mapToDouble(each -> Double.parseDouble(each.text())).toArray();
  }

  void ok(String request, List<?> more) {
    assertEquals("+OK", run(request, more).toString());
  }

  void ok(String request) {
    ok(request, List.of());
  }

  /** Joins the words for each number below the count. */
  static List<String> words(int count, IntFunction<String> words) {
    return IntStream.range(0, count)
        .mapToObj(words)
        .flatMap(text -> Stream.of(text.split(" ", -1)))
        .toList();
  }

  /** The request must fail, and neither log anything nor change the key {@code k}. */
  void assertRefused(String error, String request, List<?> more) {
    String before = shard.dump("k");
    shard.commit();
    Reply reply = run(request, more);
    assertTrue(reply.type() == '-' && reply.text().startsWith(error), reply.text());
    assertEquals(List.of(), shard.commit());
    assertEquals(before, shard.dump("k"));
  }

  /** A copy, a payload and the flash tier must all keep the key {@code k} as it is. */
  void assertStoredFormsAgree() throws IOException {
    String payload = shard.dump("k");
    ok("RESTORE restored 0", List.of(payload, "REPLACE"));
    assertEquals(payload, shard.dump("restored"));
    run("COPY k copied REPLACE");
    assertEquals(payload, shard.dump("copied"));
    Entry entry = shard.keyspaces().database(0).find(new byte[] {'k'});
    ModuleValue value = (ModuleValue) requireNonNull(entry).value();
    assertArrayEquals(
        ValueDump.encode(value),
        ValueDump.encode(ValueCodec.decode(ValueCodec.encode(value), value.moduleType())));
    assertTrue(new ObjectMapper().readTree(requireNonNull(value.describe())).isObject());
  }

  /** The replica has other settings, and restarts from a snapshot now and then. */
  void assertReplicaAgrees() {
    shard.commit();
    ValueLimits other = new ValueLimits();
    CuckooParameters.of(other).cuckooBucketSize = 7;
    CuckooParameters.of(other).cuckooMaxFilters = 1;
    assertEquals(
        KeyspaceText.of(shard.keyspaces()), KeyspaceText.of(shard.replayed(other, random)));
  }
}
