package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.ChildJvm;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.MemoryAccountTest;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data are accounted within 2 % with both sizes of references, each in a JVM of its own. */
@NullMarked
@Tag("long")
class WideReferencesTest {
  private static final double TOLERANCE = 0.02;

  /**
   * Requests that run so many times, separated by semicolons; {@code #} counts the rounds.
   *
   * @param excess how far the account may be too high, for a type that counts shared objects
   */
  private record Shape(int rounds, String requests, double excess) {
    Shape(int rounds, String requests) {
      this(rounds, requests, TOLERANCE);
    }
  }

  private static final List<Shape> SHAPES =
      List.of(
          new Shape(60_000, "SET key# value# EX 1000"),
          new Shape(1000, "SETRANGE key# 17000 x"),
          new Shape(100_000, "HSET key field# value#;SADD set member#;ZADD ranks # member#"),
          new Shape(20_000, "HSET key# a 1 b 2 c 3;HEXPIRE key# 1000 FIELDS 2 a b"),
          new Shape(3000, "RPUSH key# " + "element ".repeat(400).strip()),
          new Shape(10_000, "XADD key# * field value;XGROUP CREATE key# group 0"),
          new Shape(40_000, "JSON.SET key# $ {\"id\":#,\"name\":\"name#\"}"),
          new Shape(100_000, "JSON.SET key $ {} NX;JSON.SET key $.member# [#,\"text\"]"),
          new Shape(10_000, "TS.ADD key# 1 1 LABELS host h# kind cpu", 0.04),
          new Shape(20_000, "ARSET key# 0 a b c"),
          new Shape(300_000, "ARSET key # element#"),
          new Shape(20_000, "BF.ADD key# item", 0.15));

  @ParameterizedTest
  @ValueSource(strings = {"-XX:+UseCompressedOops", "-XX:-UseCompressedOops"})
  void theAccountAgreesWithTheHistogram(String flag) throws IOException, InterruptedException {
    System.out.print(new ChildJvm(WideReferencesTest.class, flag, "-Xmx1g").run());
  }

  public static void main(String[] arguments) {
    boolean agrees = true;
    for (Shape shape : SHAPES) {
      double ratio = accountedOverReal(shape);
      System.out.printf(Locale.ROOT, "%.3f %.50s%n", ratio, shape.requests);
      agrees &= ratio >= 1 - TOLERANCE && ratio <= 1 + shape.excess;
    }
    System.exit(agrees ? 0 : 1);
  }

  /** Measures a replica, which has nothing but the data. */
  private static double accountedOverReal(Shape shape) {
    TestShard shard = new TestShard(2, 1_000_000, 1);
    shard.keyspaces().features().set(FeatureVersion.LATEST);
    for (int i = 0; i < shape.rounds; i++) {
      for (String request : shape.requests.replace("#", "" + i).split(";", -1)) {
        String reply = shard.run(Args.of(request.split(" ", -1)));
        assertEquals(-1, reply.indexOf("-ERR"), reply);
      }
      if (i % 1000 == 0) {
        shard.commit();
      }
    }
    shard.commit();
    long before = MemoryAccountTest.liveBytes();
    Keyspaces replica = shard.replayed();
    long real = MemoryAccountTest.liveBytes() - before;
    assertEquals(shard.keyspaces().keyCount(), replica.keyCount());
    return (double) (replica.usedBytes() + replica.spareBytes()) / real;
  }
}
