package io.engramdb.node.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.MurmurHash;
import io.engramdb.node.bloom.BloomParameters;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueCodec;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleData.Blob;
import io.engramdb.snapshot.rdb.ModuleData.Float64;
import io.engramdb.snapshot.rdb.ModuleData.Int64;
import io.engramdb.snapshot.rdb.ModuleData.Item;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.ToLongBiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Bloom filters beyond the command scripts: old encodings, forged input, memory and replay. */
@NullMarked
class BloomFilterTest {
  private static final long SEED = Seeds.or(1);
  private static final int ROUNDS = Integer.getInteger("bloom.rounds", 3000);
  private static final String REDIS = "MBbloom--";
  private static final String VALKEY = "bloomfltr";
  private static final double BITS_PER_ITEM = -Math.log(0.01) / 0.480453013918201;

  private final TestShard shard = newShard();
  private final Random random = new Random(SEED);
  private final Damage damage = new Damage(random);

  private static TestShard newShard() {
    TestShard shard = new TestShard(2, 1_000_000, 1);
    shard.keyspaces().features().set(FeatureVersion.LATEST);
    return shard;
  }

  private Reply run(String... words) {
    return shard.execute(TestShard.args(List.of(words)));
  }

  private Reply withItems(String command, String key, int from, int to) {
    List<String> words = new ArrayList<>(List.of(command, key));
    IntStream.range(from, to).forEach(i -> words.add("item-" + i));
    return shard.execute(TestShard.args(words));
  }

  private void assertReplicaAgrees() {
    shard.commit();
    ValueLimits strict = new ValueLimits();
    BloomParameters.of(strict).bloomBytes = 0;
    assertEquals(
        KeyspaceText.of(shard.keyspaces()), KeyspaceText.of(shard.replayed(strict, random)));
  }

  /** Numbers become integer or double items, and arrays become strings. */
  private static List<Item> items(Object... parts) {
    List<Item> items = new ArrayList<>();
    for (Object part : parts) {
      items.add(
          switch (part) {
            case Double value -> new Float64(value);
            case byte[] bytes -> new Blob(bytes);
            default -> new Int64(((Number) part).longValue());
          });
    }
    return items;
  }

  private Reply restore(String type, int encoding, List<Item> items) throws IOException {
    ModuleData data = new ModuleData(type, encoding, items);
    byte[] payload = DumpPayload.encode(11, false, to -> to.module(new RdbKey(), data));
    return run("RESTORE", "k", "0", new String(payload, ISO_8859_1), "REPLACE");
  }

  private static byte[] valkeyBitmap() {
    ByteBuffer bitmap = ByteBuffer.allocate(45 + 12).order(ByteOrder.LITTLE_ENDIAN);
    return bitmap.put((byte) 1).putLong(12).putInt(7).putLong(42).array();
  }

  /** The verification value of SMHasher, the hashes' reference test suite. */
  private static int verification(int bytes, ToLongBiFunction<byte[], Integer> hash) {
    byte[] key = new byte[256];
    ByteBuffer hashes =
        ByteBuffer.allocate(256 * bytes + Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < 256; i++) {
      key[i] = (byte) i;
      hashes.putLong(i * bytes, hash.applyAsLong(Arrays.copyOf(key, i), 256 - i));
    }
    return (int) hash.applyAsLong(Arrays.copyOf(hashes.array(), 256 * bytes), 0);
  }

  @Test
  void murmurHashesMatchTheirReference() {
    assertEquals(
        0x27864C1E, verification(4, (key, seed) -> MurmurHash.hash32(key, 0, key.length, seed)));
    assertEquals(
        0x1F0D3804, verification(8, (key, seed) -> MurmurHash.hash64(key, 0, key.length, seed)));
  }

  private static byte[] oldBitmap(int bytes, int bits) {
    byte[] item = "old".getBytes(ISO_8859_1);
    int first = MurmurHash.hash32(item, 0, item.length, 0x9747b28c);
    long second = Integer.toUnsignedLong(MurmurHash.hash32(item, 0, item.length, first));
    byte[] bitmap = new byte[bytes];
    for (int i = 0; i < 7; i++) {
      int bit = (int) ((Integer.toUnsignedLong(first) + i * second) % bits);
      bitmap[bit / 8] |= (byte) (1 << (bit % 8));
    }
    return bitmap;
  }

  @Test
  void oldEncodingsKeepTheirHashingAndGrow() throws IOException {
    List<List<Item>> encodings =
        List.of(
            items(1, 1, 10, 0.01, 7, BITS_PER_ITEM, oldBitmap(12, 95), 1),
            items(1, 1, 13, 0.01, 7, BITS_PER_ITEM, 0, 7, oldBitmap(16, 128), 1),
            items(1, 1, 0, 13, 0.01, 7, BITS_PER_ITEM, 128, 7, oldBitmap(16, 128), 1),
            items(1, 1, 1, 10, 0.01, 7, BITS_PER_ITEM, 95, 0, oldBitmap(16, 95), 1));
    for (int encoding = 0; encoding < encodings.size(); encoding++) {
      assertEquals("+OK", restore(REDIS, encoding, encodings.get(encoding)).toString());
      assertEquals("[:1 :0]", run("BF.MEXISTS", "k", "old", "new").toString());
      withItems("BF.MADD", "k", 0, 200);
      assertEquals("+OK", run("RESTORE", "c", "0", run("DUMP", "k").text(), "REPLACE").toString());
      assertFalse(withItems("BF.MEXISTS", "c", 0, 200).toString().contains(":0"));
      assertEquals(":1", run("BF.EXISTS", "c", "old").toString());
      assertReplicaAgrees();
    }
  }

  @Test
  void bothLayoutsOfValkeyBloomGiveOneValue() throws IOException {
    restore(VALKEY, 1, items(1, 2, 0.01, 0.5, 1, valkeyBitmap(), 10, 0));
    String bitmapFirst = run("DUMP", "k").text();
    assertEquals(
        "+OK", restore(VALKEY, 1, items(1, 2, 0.01, 0.5, 1, 10, 0, valkeyBitmap())).toString());
    assertEquals(bitmapFirst, run("DUMP", "k").text());
    withItems("BF.MADD", "k", 0, 200);
    run("RESTORE", "c", "0", run("DUMP", "k").text());
    assertEquals("+bloomfltr", run("TYPE", "c").toString());
    assertFalse(withItems("BF.MEXISTS", "c", 0, 200).toString().contains(":0"));
    assertReplicaAgrees();
  }

  @Test
  void bothTypesSurviveTheFlashTier() throws IOException {
    run("BF.INSERT", "r");
    run("BF.INSERT", "v", "SEED", "s".repeat(32));
    for (String key : List.of("r", "v")) {
      withItems("BF.MADD", key, 0, 200);
      Entry entry = shard.keyspaces().database(0).find(key.getBytes(ISO_8859_1), 0, 1);
      ModuleValue value = (ModuleValue) requireNonNull(entry).value();
      Value loaded = ValueCodec.decode(ValueCodec.encode(value), value.moduleType());
      assertArrayEquals(ValueDump.encode(value), ValueDump.encode(loaded));
      assertEquals(value.sizeBytes(), loaded.sizeBytes());
    }
  }

  @Test
  void noNumberOfAPayloadMayBeAbsurd() throws IOException {
    List<Item> valid = items(0, 1, 5, 2, 10, 0.01, 7, BITS_PER_ITEM, 128, 0, new byte[16], 0);
    for (int i = 0; i < valid.size(); i++) {
      List<Item> forged = new ArrayList<>(valid);
      forged.set(i, valid.get(i) instanceof Float64 ? new Float64(1e9) : new Int64(1L << 40));
      assertEquals('-', restore(REDIS, 4, forged).type(), "item " + i);
    }
    assertEquals('-', restore(REDIS, 5, valid).type());
    assertEquals(List.of(), shard.commit());
    assertEquals("+OK", restore(REDIS, 4, valid).toString());
  }

  @Test
  void forgedPayloadsAreRefusedOrUsable() throws IOException {
    BloomParameters.of(shard.limits()).bloomBytes = 1 << 16;
    int accepted = 0;
    for (int round = 0; round < ROUNDS; round++) {
      boolean valkey = random.nextBoolean();
      List<Item> items =
          valkey
              ? items(2, 2, 0.01, 0.5, 1, 10, valkeyBitmap(), 10, 9, valkeyBitmap())
              : items(10, 1, 5, 2, 10, 0.01, 7, BITS_PER_ITEM, 128, 0, new byte[16], 10);
      accepted += checkOutcome(restore(valkey ? VALKEY : REDIS, valkey ? 1 : 4, damage.of(items)));
    }
    assertTrue(accepted > ROUNDS / 50 && accepted < ROUNDS / 2, "accepted " + accepted);
    assertReplicaAgrees();
  }

  /** Returns 1 if the key was created. It must then take items, and load again. */
  private int checkOutcome(Reply reply) {
    assertFalse(reply.text().contains("internal error"), reply::toString);
    if (reply.type() == '-') {
      assertEquals(List.of(), shard.commit());
      return 0;
    }
    Reply added = withItems("BF.MADD", "k", 0, 40);
    assertFalse(added.text().contains("internal error"), added::toString);
    List<Reply> found = withItems("BF.MEXISTS", "k", 0, 40).elements();
    for (int i = 0; i < added.elements().size(); i++) {
      assertTrue(added.elements().get(i).type() == '-' || found.get(i).text().equals("1"));
    }
    assertEquals("+OK", run("RESTORE", "c", "0", run("DUMP", "k").text(), "REPLACE").toString());
    shard.commit();
    return 1;
  }

  @Test
  void damagedChainsAreRefusedOrUsable() throws IOException {
    new PayloadFuzz()
        .from("BF.RESERVE k 0.01 2", "BF.MADD k a b c d e")
        .check("BF.MEXISTS k a z", "BF.ADD k y", "BF.INFO k");
  }

  @Test
  void forgedChunksAreRefusedOrUsable() {
    BloomParameters.of(shard.limits()).bloomBytes = 1 << 16;
    run("BF.RESERVE", "from", "0.01", "10");
    withItems("BF.MADD", "from", 100, 125);
    byte[] header = run("BF.SCANDUMP", "from", "0").elements().get(1).text().getBytes(ISO_8859_1);
    int accepted = 0;
    for (int round = 0; round < ROUNDS; round++) {
      run("DEL", "k");
      shard.commit();
      if (checkOutcome(run("BF.LOADCHUNK", "k", "1", new String(damage.of(header), ISO_8859_1)))
          == 1) {
        accepted++;
        long cursor = random.nextBoolean() ? random.nextInt(80) : damage.number();
        checkOutcome(run("BF.LOADCHUNK", "k", "" + cursor, "x".repeat(random.nextInt(20))));
      }
    }
    assertTrue(accepted > ROUNDS / 50 && accepted < ROUNDS / 2, "accepted " + accepted);
    assertReplicaAgrees();
  }

  @Test
  void aLargeFilterTravelsInChunks() {
    run("BF.RESERVE", "k", "0.01", "13000000");
    withItems("BF.MADD", "k", 0, 100);
    List<String> cursors = new ArrayList<>();
    List<Reply> chunk = run("BF.SCANDUMP", "k", "0").elements();
    while (!chunk.getFirst().text().equals("0")) {
      cursors.add(chunk.getFirst().text());
      assertEquals(
          "+OK", run("BF.LOADCHUNK", "c", cursors.getLast(), chunk.get(1).text()).toString());
      chunk = run("BF.SCANDUMP", "k", cursors.getLast()).elements();
    }
    assertEquals(List.of("1", "16777217"), cursors.subList(0, 2));
    assertEquals(withItems("BF.MEXISTS", "k", 0, 200), withItems("BF.MEXISTS", "c", 0, 200));
  }

  @Test
  void withoutMemoryForTheNextFilterNothingChanges() {
    run("BF.RESERVE", "k", "0.01", "100", "EXPANSION", "32768");
    withItems("BF.MADD", "k", 0, 90);
    run("BF.RESERVE", "large", "0.01", "3000000");
    String header = run("BF.SCANDUMP", "large", "0").elements().get(1).text();
    shard.commit();
    MemoryBudget budget = shard.budget();
    long[] taken = {budget.availableBytes() - (1 << 20)};
    budget.track(MemoryBudget.Use.TEMPORARY, () -> taken[0]);
    assertTrue(withItems("BF.MADD", "k", 90, 110).text().startsWith("OOM"));
    assertTrue(run("BF.RESERVE", "n", "0.01", "10000000").text().startsWith("OOM"));
    assertTrue(run("BF.LOADCHUNK", "n", "1", header).text().startsWith("OOM"));
    assertEquals(List.of(), shard.commit());
    // Items that are present need no room.
    assertEquals(95, withItems("BF.MADD", "k", 0, 95).elements().size());
    taken[0] = 0;
    withItems("BF.MADD", "k", 90, 110);
    assertEquals("[:2]", run("BF.INFO", "k", "FILTERS").toString());
  }

  @Test
  void aChainEndsWhenItsErrorRateReachesZero() {
    run("BF.RESERVE", "k", "1e-320", "1", "EXPANSION", "1");
    List<Reply> added = withItems("BF.MADD", "k", 0, 100).elements();
    assertTrue(added.getLast().text().contains("maximum number"), added::toString);
    assertReplicaAgrees();
  }

  @Test
  void aSourceIsFollowedPastAFullFilterAndTheConfiguredLimit() {
    shard.follow(true);
    BloomParameters.of(shard.limits()).bloomBytes = 0;
    assertNull(shard.replicate("BF.RESERVE", "k", "0.000001", "2", "NONSCALING"));
    assertNull(shard.replicate("BF.MADD", "k", "a", "b", "c"));
    assertNull(shard.replicate("BF.ADD", "k", "d"));
    assertEquals("[:1 :1 :0 :0]", run("BF.MEXISTS", "k", "a", "b", "c", "d").toString());
  }
}
