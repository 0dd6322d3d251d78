package io.engramdb.node.engine.records;

import io.engramdb.node.engine.dict.ByteHash;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Records with keys of 16 bytes and strings of 64, looked up in random order. */
public class KeyIndexBenchmark {

  /** As many as a pipeline's requests that are looked at together. */
  private static final int BATCH = KeyIndex.MAX_PRELOADED;

  /** Keys of a database. */
  @State(Scope.Thread)
  public static class Full {
    /** How many; a million do not fit into the caches. */
    @Param({"10000", "1000000"})
    public int keys;

    private final Records records = new Records();
    private final KeyIndex index = new KeyIndex(records);
    private final SplittableRandom random = new SplittableRandom(1);
    private final int[] hashes = new int[BATCH];
    private byte[][] names = {};

    /** Writes all of them. */
    @Setup
    public void fill() {
      names = new byte[keys][];
      byte[] value = new byte[64];
      for (int i = 0; i < keys; i++) {
        byte[] key = "key:%012d".formatted(i).getBytes(StandardCharsets.US_ASCII);
        long address = records.create(key, 0, key.length, value.length);
        records.putString(address, value, 0, value.length);
        index.add(ByteHash.of(key, 0, key.length), address, true);
        names[i] = key;
      }
    }
  }

  private static long find(Full full, boolean ahead) {
    byte[][] chosen = new byte[BATCH][];
    for (int i = 0; i < BATCH; i++) {
      chosen[i] = full.names[full.random.nextInt(full.keys)];
      full.hashes[i] = ByteHash.of(chosen[i], 0, chosen[i].length);
    }
    if (ahead) {
      full.index.preload(full.hashes, BATCH);
    }
    long sum = 0;
    for (int i = 0; i < BATCH; i++) {
      sum += full.index.find(full.hashes[i], chosen[i], 0, chosen[i].length);
    }
    return sum;
  }

  /** One look-up after the other. */
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public long findOneByOne(Full full) {
    return find(full, false);
  }

  /** Look-ups whose records were read ahead together. */
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public long findReadAhead(Full full) {
    return find(full, true);
  }
}
