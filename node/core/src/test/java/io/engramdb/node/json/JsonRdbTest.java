package io.engramdb.node.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.node.command.Args;
import io.engramdb.node.feature.Features;
import io.engramdb.node.rdb.ModuleDecoder;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbRefusal;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The RDB encodings of documents. */
@NullMarked
class JsonRdbTest {
  private static final ObjectMapper JACKSON = new ObjectMapper();

  /** Every tag of encoding 0. */
  private static final List<Object> TREE =
      List.of(
          32, 2, 128, "a\"", 64, 6, 1, 2, "é\n", 4, 2.0, 8, -7, 16, "1", 16, "0", 128, "", 32, 0);

  /** Every major type and typed array. */
  private static final String CBOR =
      "a36161 9f 00 1bffffffffffffffff 3bffffffffffffffff f4 f5 f6 f93e00 fa47800040 ff"
          + " 62c3a9 bf 6162 fb3fb999999999999a ff"
          + " 60 8c d84041ff d84542ffff d84644ffffffff d84748ffffffffffffffff d8484180 d84d420080"
          + " d84e4400000080 d84f480000000000000080 d854420100 d8554400000080"
          + " d85648000000000000f03f da00010000428047";

  private final JsonShard shard = new JsonShard(Layout.DEFAULT);

  private static ModuleData data(int encoding, List<?> items) {
    List<ModuleData.Item> converted = new ArrayList<>();
    for (Object item : items) {
      converted.add(
          switch (item) {
            case Double number -> new ModuleData.Float64(number);
            case Number number -> new ModuleData.Int64(number.longValue());
            case String text -> new ModuleData.Blob(text.getBytes(UTF_8));
            default -> new ModuleData.Blob((byte[]) item);
          });
    }
    return new ModuleData("ReJSON-RL", encoding, converted);
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits.replace(" ", ""));
  }

  private static ModuleData cbor(String digits) {
    return data(4, List.of(hex(digits)));
  }

  private static byte[] payload(ModuleData data) throws IOException {
    return DumpPayload.encode(RdbVersion.REDIS_7_0, true, to -> to.module(new RdbKey(), data));
  }

  private @Nullable Object restore(byte[] payload) {
    byte[][] words = {
      "RESTORE".getBytes(UTF_8), {'k'}, {'0'}, payload, "REPLACE".getBytes(UTF_8),
    };
    return shard.call(Args.of(words));
  }

  private @Nullable Object loaded(ModuleData data) throws IOException {
    assertEquals("OK", restore(payload(data)));
    return shard.call("JSON.GET", "k");
  }

  private void refused(String reason, ModuleData data) throws IOException {
    shard.call("JSON.SET", "k", "$", "\"old\"");
    String reply = String.valueOf(restore(payload(data)));
    assertTrue(reply.contains("ERR Bad data format") && reply.contains(reason), reply);
    assertEquals("\"old\"", shard.call("JSON.GET", "k"));
  }

  /** Each line has a payload of RedisJSON 8.8 or valkey-json, and the document. */
  @Test
  void recordedPayloadsLoadAndValkeysAreWrittenAlike() throws IOException {
    List<String> lines;
    try (InputStream in = getClass().getResourceAsStream("/json/dumps.txt")) {
      lines = new String(Objects.requireNonNull(in).readAllBytes(), UTF_8).lines().toList();
    }
    int compared = 0;
    for (String line : lines) {
      String[] parts = line.split(" ", 2);
      byte[] payload = Base64.getDecoder().decode(parts[0]);
      assertEquals("OK", restore(payload), line);
      assertEquals(
          JACKSON.readTree(parts[1]).toString(),
          JACKSON.readTree((String) shard.call("JSON.GET", "k")).toString());
      // The last byte of the module's id has the encoding, and the footer takes ten bytes.
      if (payload[9] == JsonRdb.TEXT) {
        byte[] ours = ValueDump.encodeForOldServers(JsonShard.document(shard.keyspaces, "k"));
        assertArrayEquals(
            Arrays.copyOf(payload, payload.length - 10), Arrays.copyOf(ours, ours.length - 10));
        compared++;
      }
    }
    assertEquals(5, compared);
  }

  @Test
  void everyEncodingLoads() throws IOException {
    assertEquals("{\"a\\\"\":[null,\"é\\n\",2.0,-7,true,false],\"\":{}}", loaded(data(0, TREE)));
    assertEquals("[1.50]", loaded(data(2, List.of("[ 1.50 ]", 0))));
    assertEquals("[2]", loaded(data(2, List.of("[2]", 1, "index", "path"))));
    assertEquals(
        "{\"a\":[0,18446744073709551615,-18446744073709551616,false,true,null,1.5,65536.5],"
            + "\"é\":{\"b\":0.1},\"\":[[255],[65535],[4294967295],[18446744073709551615],[-128],"
            + "[-32768],[-2147483648],[-9223372036854775808],[5.960464477539063e-8],[-0.0],[1.0],"
            + "[65536.0]]}",
        loaded(cbor(CBOR)));
    assertEquals("{\"a\":3,\"b\":2}", loaded(cbor("a3 616101 616202 616103")));
  }

  @Test
  void malformedValuesAreRefusedWithAReason() throws IOException {
    refused("not supported", data(1, List.of("1")));
    refused("not supported", data(5, List.of("1")));
    refused("too many items", data(3, List.of("1", "2")));
    refused("is missing", data(2, List.of("1", 1, "index")));
    refused("invalid JSON", data(3, List.of("{")));
    refused("invalid UTF-8", data(3, List.of(hex("22ff22"))));
    refused("invalid UTF-8", data(0, List.of(2, hex("eda080"))));
    refused("invalid UTF-8", cbor("a1 61c3 00"));
    refused("is missing", data(0, List.of(64, -1, 1)));
    refused("has no name", data(0, List.of(32, 1, 2, "a")));
    refused("tag 4294967297", data(0, List.of((1L << 32) + 1)));
    refused("neither 0 nor 1", data(0, List.of(16, "")));
    refused("no number NaN", data(0, List.of(4, Double.NaN)));
    for (String infinite : List.of("f97c00", "fa7f800000", "d85442007c", "da0001000042807f")) {
      refused("no number Infinity", cbor(infinite));
    }
    for (String forged : List.of("9b", "bb", "7b", "d8405b")) {
      refused("ends within a value", cbor(forged + "ffffffffffffffff 00"));
      refused("ends within a value", cbor(forged + "000000007fffffff 00"));
    }
    refused("within an element", cbor("d855 43000000"));
    refused("tag 2 is not supported", cbor("c2 4101"));
    refused("name is not text", cbor("a1 0101"));
    refused("bytes follow", cbor("0101"));
    byte[] whole = hex(CBOR);
    for (int length = 0; length < whole.length; length++) {
      refused("ends within a value", data(4, List.of(Arrays.copyOf(whole, length))));
    }
  }

  private static List<ModuleData> nested(int depth) {
    List<Integer> tree = new ArrayList<>();
    Collections.nCopies(depth, List.of(64, 1)).forEach(tree::addAll);
    tree.add(1);
    return List.of(
        data(0, tree),
        data(3, List.of("[".repeat(depth) + "null" + "]".repeat(depth))),
        cbor("81".repeat(depth) + "f6"));
  }

  @Test
  void onlyTheFixedLimitsApply() throws IOException {
    JsonParameters.of(shard.limits).jsonDepth = 1;
    JsonParameters.of(shard.limits).jsonDocumentBytes = 1;
    for (ModuleData deepest : nested(JsonParser.MAX_DEPTH)) {
      assertEquals(2 * JsonParser.MAX_DEPTH + 4, String.valueOf(loaded(deepest)).length());
    }
    JsonShard.document(shard.replay(JsonShard.TINY), "k").validate();
    JsonParameters.of(shard.limits).jsonDocumentBytes = 0;
    for (int depth : new int[] {JsonParser.MAX_DEPTH + 1, 100_000}) {
      for (ModuleData tooDeep : nested(depth)) {
        refused("recursion limit exceeded", tooDeep);
      }
    }
  }

  /** Two bytes become 22 of text, and RDB compresses them further. */
  @Test
  void aValueThatExpandsStopsAtTheMemoryBound() {
    ModuleData halves = cbor("d854 5a00100000" + "0180".repeat(1 << 19));
    ModuleDecoder decoder = new ModuleDecoder(Features.installed().valueTypes(), 1 << 20);
    String reason = assertThrows(RdbRefusal.class, () -> decoder.describe(halves)).getMessage();
    assertTrue(reason.contains("memory"), reason);
  }

  @Test
  void mutatedValuesAreRefusedOrCanonical() throws IOException {
    int inputs = Integer.getInteger("engram.test.fuzzInputs", 20_000);
    SplittableRandom random = new SplittableRandom(Seeds.or(1));
    ModuleDecoder decoder = new ModuleDecoder(Features.installed().valueTypes(), 1 << 16);
    byte[] cbor = hex(CBOR);
    byte[] text = "{\"a\":[1.5e3,-0,\"é\\u00e9\\n\",true],\"b\":{\"a\":null}}".getBytes(UTF_8);
    int accepted = 0;
    for (int i = 0; i < inputs; i++) {
      ModuleData data =
          switch (random.nextInt(4)) {
            case 0 -> data(0, mutate(TREE, random));
            case 1 -> data(2, List.of(mutate(text, random), random.nextInt(8) / 7));
            default -> data(4, List.of(mutate(cbor, random)));
          };
      byte[] loaded;
      try {
        loaded = Objects.requireNonNull(decoder.describe(data));
      } catch (RdbRefusal refusal) {
        assertTrue(String.valueOf(refusal.getMessage()).contains("can't be read: "));
        continue;
      }
      accepted++;
      JACKSON.readTree(loaded);
      assertArrayEquals(loaded, decoder.describe(data(3, List.of(loaded))));
    }
    assertTrue(accepted > inputs / 20 && accepted < inputs, "accepted " + accepted);
  }

  private static byte[] mutate(byte[] original, SplittableRandom random) {
    byte[] bytes = original.clone();
    for (int left = random.nextInt(1, 4); left > 0; left--) {
      int at = random.nextInt(bytes.length);
      switch (random.nextInt(4)) {
        case 0 -> bytes[at] = (byte) random.nextInt(256);
        case 1 -> bytes[at] = original[random.nextInt(original.length)];
        case 2 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
        default -> {
          int from = random.nextInt(bytes.length);
          System.arraycopy(original, from, bytes, at, bytes.length - Math.max(at, from));
        }
      }
    }
    return bytes;
  }

  private static List<Object> mutate(List<Object> original, SplittableRandom random) {
    List<Object> items = new ArrayList<>(original);
    for (int left = random.nextInt(1, 3); left > 0; left--) {
      int at = random.nextInt(items.size());
      switch (random.nextInt(5)) {
        case 0 -> items.remove(at);
        case 1 -> items.add(at, original.get(random.nextInt(original.size())));
        case 2 -> items.set(at, random.nextLong() >> random.nextInt(64));
        case 3 -> items.set(at, Double.longBitsToDouble(random.nextLong()));
        default -> items.set(at, mutate("aé\\\"".getBytes(UTF_8), random));
      }
    }
    return items;
  }
}
