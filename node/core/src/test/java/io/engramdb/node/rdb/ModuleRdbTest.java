package io.engramdb.node.rdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueCodec;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleData.Item;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbRefusal;
import io.engramdb.snapshot.rdb.RdbVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A module value with every kind of item, in each of its forms. */
@NullMarked
class ModuleRdbTest {
  private static final int TEXT_BYTES = 100_000;
  private static final int EXPANSION_BYTES = 1_000_000;
  private static final ModuleType TYPE =
      new ModuleType("sample-01", 7, FeatureVersion.EXTENSIONS, Sample::load);
  private static final ModuleTypes TYPES = new ModuleTypes(List.of(TYPE));

  private static final class Sample extends ModuleValue {
    long number = -3;
    float single = -1.5f;
    double real = Math.PI;
    byte[] text = new byte[TEXT_BYTES];

    static Sample load(ModuleInput in, int encodingVersion) throws IOException {
      in.reserve(EXPANSION_BYTES);
      Sample sample = new Sample();
      sample.number = in.readLong();
      sample.single = in.readFloat();
      sample.real = in.readDouble();
      sample.text = in.readString();
      return sample;
    }

    @Override
    public void save(ModuleOutput out) {
      out.writeLong(number);
      out.writeFloat(single);
      out.writeDouble(real);
      out.writeString(text, 0, text.length);
    }

    @Override
    public ModuleType moduleType() {
      return TYPE;
    }

    @Override
    public long sizeBytes() {
      return text.length;
    }

    @Override
    public Value copy() {
      throw new AssertionError("no form needs a copy");
    }
  }

  private static String digest(Value value) {
    return DatasetDigest.of(value, false);
  }

  private static byte[] payload(List<Item> items) throws RdbRefusal {
    ModuleData data = new ModuleData(TYPE.name(), TYPE.encodingVersion(), items);
    return DumpPayload.encode(RdbVersion.REDIS_7_0, true, to -> to.module(new RdbKey(), data));
  }

  @Test
  void payloadsAndFlashRecordsKeepEveryItem() throws Exception {
    Sample sample = new Sample();
    sample.number = Long.MIN_VALUE;
    sample.single = -Float.MIN_VALUE;
    sample.real = -0.0;
    sample.text[9] = 1;
    byte[] payload = ValueDump.encode(sample);
    for (Value copy :
        List.of(
            ValueDump.decode(payload, new ValueLimits(), TYPES),
            ValueCodec.decode(ValueCodec.encode(sample), TYPE))) {
      assertArrayEquals(payload, ValueDump.encode(copy));
      assertEquals(digest(sample), digest(copy));
    }
    assertNotEquals(digest(new Sample()), digest(sample));
  }

  @Test
  void missingSurplusAndMisplacedItemsAreRefused() throws Exception {
    List<Item> items = ModuleRdb.save(new Sample()).items();
    List<Item> surplus = new ArrayList<>(items);
    surplus.add(items.getFirst());
    for (List<Item> wrong :
        List.of(List.<Item>of(), items.subList(0, 3), surplus, items.reversed())) {
      byte[] payload = payload(wrong);
      assertThrows(
          ValueDump.WrongValue.class, () -> ValueDump.decode(payload, new ValueLimits(), TYPES));
    }
  }

  @Test
  void decodingRequestsTheMemoryOfAllItemsAndOfTheLoader() throws Exception {
    long valid = requested(ValueDump.encode(new Sample()));
    assertTrue(Math.abs(valid - TEXT_BYTES - EXPANSION_BYTES) < TEXT_BYTES / 10, valid + " bytes");
    Item text = new ModuleData.Blob(new byte[TEXT_BYTES]);
    assertTrue(requested(payload(Collections.nCopies(50, text))) >= 50 * TEXT_BYTES);
  }

  private static long requested(byte[] payload) throws ValueDump.WrongFooter {
    AtomicLong bytes = new AtomicLong();
    try {
      ValueDump.decode(
          ByteBuffer.wrap(payload), new ValueLimits(), TYPES, Long.MAX_VALUE, bytes::addAndGet);
    } catch (ValueDump.WrongValue afterTheRequests) {
      return bytes.get();
    }
    return bytes.get();
  }

  @Test
  void invalidAndRepeatedNamesCannotBeRegistered() {
    assertThrows(
        IllegalArgumentException.class,
        () -> new ModuleType("short", 0, FeatureVersion.EXTENSIONS, Sample::load));
    assertThrows(IllegalArgumentException.class, () -> new ModuleTypes(List.of(TYPE, TYPE)));
  }
}
