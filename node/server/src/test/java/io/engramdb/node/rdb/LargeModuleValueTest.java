package io.engramdb.node.rdb;

import static io.engramdb.node.example.ScrollFeature.PAGE_BYTES;
import static io.engramdb.node.example.ScrollFeature.TYPE_NAME;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueDivider;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.example.ScrollFeature;
import io.engramdb.node.feature.Features;
import io.engramdb.node.replication.CommandTarget;
import io.engramdb.node.replication.DatabaseMap;
import io.engramdb.node.replication.KeyWriter;
import io.engramdb.node.replication.StreamPlayer;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.ModuleSink;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbException;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.RdbWriter;
import io.engramdb.snapshot.tool.RdbDump;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A value of a divisible type passes between files, memory and commands without being held. */
@NullMarked
class LargeModuleValueTest {
  private static final Features FEATURES = Features.installed().with(new ScrollFeature());
  private static final ModuleTypes TYPES = FEATURES.valueTypes();
  private static final int MIB = 1 << 20;
  private static final int PAGES = 96;
  private static final long EXPIRY_MS = 4_000_000_000_000L;
  private static final byte[] KEY = {'k'};

  /** Less than a value of {@link #PAGES}, which a reader that holds it therefore refuses. */
  private static final RdbLimits LIMITS = RdbLimits.DEFAULT.withStringSizeBytes(2 * MIB);

  /** Too small to load such a value. */
  private static final ModuleDecoder DECODER = new ModuleDecoder(TYPES, MIB);

  private static final byte[] FILE = file(PAGES, PAGES);

  private final List<String> commands = new ArrayList<>();
  private final AtomicBoolean stop = new AtomicBoolean();

  /** A file with one scroll, and a string after it. */
  private static byte[] file(int statedPages, int pages) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(out, RdbVersion.REDIS_7_2, false);
    try {
      writer.header(writer.version());
      ModuleSink sink = writer.beginLargeModule(new RdbKey(0, KEY, EXPIRY_MS), TYPE_NAME, 0);
      sink.add(new ModuleData.Int64(statedPages));
      for (int i = 0; i < pages; i++) {
        sink.add(new ModuleData.Blob(ScrollFeature.page(i).getBytes(US_ASCII)));
      }
      sink.end();
      writer.string(new RdbKey(0, new byte[] {'s'}, RdbKey.NO_EXPIRY), new byte[] {'v'});
      writer.end();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return out.toByteArray();
  }

  private static void read(InputStream file, RdbVisitor to) throws IOException {
    RdbReader.of(file, LIMITS, ModulePolicy.FAIL).acceptModules(TYPES::contains).read(to);
  }

  private static void read(byte[] file, RdbVisitor to) throws IOException {
    read(new ByteArrayInputStream(file), to);
  }

  /** Loads as a node does. */
  private static Value load(byte[] file, RdbDigest digest) throws IOException {
    Keyspaces keyspaces = FEATURES.attach(new Keyspaces(1, null));
    RdbToKeyspace loader = new RdbToKeyspace(keyspaces, new ValueLimits(), Long.MAX_VALUE);
    RdbPipe.run(to -> read(file, new RdbTee(digest, to, (_, _) -> {})), loader);
    loader.end();
    assertEquals(2, loader.keys());
    return Objects.requireNonNull(keyspaces.database(0).inspect(KEY)).peekValue();
  }

  private void note(byte[][] words) {
    String last = new String(words[words.length - 1], US_ASCII);
    commands.add(new String(words[0], US_ASCII) + " " + last);
  }

  private static List<String> appends(int pages) {
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < pages; i++) {
      expected.add("SCROLL.APPEND " + ScrollFeature.page(i));
    }
    return expected;
  }

  private KeyWriter keyWriter(ValueDivider.Sink sink) {
    DatabaseMap all = new DatabaseMap(null, false);
    KeyWriter keys = new KeyWriter(new Target(sink), all, 0, stop);
    keys.divideWith(TYPES);
    return keys;
  }

  @Test
  void aSmallValueIsOneRestoreAndALargeOneIsDivided() throws IOException {
    read(file(30, 30), keyWriter(this::note));
    assertEquals(List.of("RESTORE ABSTTL", "SET v"), commands);

    commands.clear();
    read(FILE, keyWriter(this::note));
    List<String> expected = appends(PAGES);
    expected.addFirst("DEL k");
    expected.addAll(List.of("PEXPIREAT " + EXPIRY_MS, "SET v"));
    assertEquals(expected, commands);
  }

  @Test
  void readingStaysCloseToTheCommands() throws IOException {
    byte[] file = file(384, 384);
    assertTrue(leadBytes(file, false) < 1.5 * MIB);
    assertTrue(leadBytes(file, true) < 8 * MIB);
  }

  /** The most that has been read of the file and not sent. */
  private long leadBytes(byte[] file, boolean isPiped) throws IOException {
    ByteArrayInputStream in = new ByteArrayInputStream(file);
    long[] sentBytes = {0};
    long[] leadBytes = {0};
    KeyWriter keys =
        keyWriter(
            words -> {
              leadBytes[0] = Math.max(leadBytes[0], file.length - in.available() - sentBytes[0]);
              sentBytes[0] += words[words.length - 1].length;
            });
    SeedFilter filter = new SeedFilter(List.of(keys), 1, 0);
    if (isPiped) {
      RdbPipe.run(to -> read(in, to), filter);
    } else {
      read(in, filter);
    }
    assertEquals(2, keys.keys());
    return leadBytes[0];
  }

  @Test
  void aCopyEndsInsideAValueWithTheTargetsFailureOrOnRequest() {
    IOException failure = new IOException("the target is gone");
    KeyWriter failing =
        keyWriter(
            words -> {
              if (words.length > 2) {
                throw failure;
              }
            });
    assertSame(failure, assertThrows(IOException.class, () -> read(FILE, failing)));

    KeyWriter stopping =
        keyWriter(
            words -> {
              note(words);
              stop.set(commands.size() == 3);
            });
    assertThrows(IOException.class, () -> read(FILE, stopping));
    assertEquals(3, commands.size());
  }

  @Test
  void aLoadedValueKeepsItsDigestAndDividesAsTheFileDoes() throws IOException {
    RdbDigest ofFile = new RdbDigest();
    Value value = load(FILE, ofFile);
    RdbDigest ofMemory = new RdbDigest();
    ValueToRdb.say(new RdbKey(0, KEY, EXPIRY_MS), value, ofMemory);
    ofMemory.string(new RdbKey(0, new byte[] {'s'}, RdbKey.NO_EXPIRY), new byte[] {'v'});
    assertEquals(ofFile.value(), ofMemory.value());

    new ModuleDivision(TYPES, this::note).divide(KEY, value);
    assertEquals(appends(PAGES), commands);
  }

  private static byte[] seed(byte[] file, boolean keepsScroll) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(out, RdbVersion.REDIS_7_2, false);
    writer.header(writer.version());
    DataSize size = new DataSize(TYPES);
    SeedFilter filter = new SeedFilter(List.of(new RdbTee(writer, size, (_, _) -> {})), 1, 0);
    filter.convertModules(DECODER);
    filter.route(key -> keepsScroll || !Arrays.equals(key.name(), KEY) ? 0 : -1);
    read(file, filter);
    writer.end();
    assertEquals(keepsScroll ? PAGES / 16 : 0, size.bytes() / PAGE_BYTES);
    return out.toByteArray();
  }

  @Test
  void aSeedCopiesOrSkipsAValueThatItCannotLoad() throws IOException {
    assertArrayEquals(FILE, seed(FILE, true));
    assertTrue(seed(FILE, false).length < 100);
  }

  @Test
  void aDumpShowsTheItemsOfAValueThatItCannotLoad(@TempDir Path directory) throws IOException {
    Path path = Files.write(directory.resolve("dump.rdb"), file(4, 4));
    ByteArrayOutputStream whole = new ByteArrayOutputStream();
    RdbDump.dump(path, RdbDump.Order.KEY, ModulePolicy.FAIL, new ModuleDecoder(TYPES), whole);
    for (RdbDump.Order order : RdbDump.Order.values()) {
      ByteArrayOutputStream streamed = new ByteArrayOutputStream();
      RdbDump.dump(path, order, ModulePolicy.FAIL, DECODER, streamed);
      assertArrayEquals(whole.toByteArray(), streamed.toByteArray());
    }
  }

  @Test
  void everyReaderTellsAMalformedValueFromATruncatedFile() {
    checkRefused(RdbFault.MODULE_VALUE, file(PAGES + 1, PAGES));
    checkRefused(RdbFault.MODULE_VALUE, file(PAGES - 1, PAGES));
    checkRefused(RdbFault.TRUNCATED, Arrays.copyOf(FILE, FILE.length - MIB));
  }

  private void checkRefused(RdbFault fault, byte[] file) {
    KeyWriter keys = keyWriter(_ -> {});
    assertEquals(fault, assertThrows(RdbException.class, () -> read(file, keys)).fault());
    assertEquals(fault, assertThrows(RdbException.class, () -> seed(file, true)).fault());
    IOException loading = assertThrows(IOException.class, () -> load(file, new RdbDigest()));
    assertEquals(fault == RdbFault.MODULE_VALUE, loading.getMessage().contains(TYPE_NAME));
  }

  @Test
  void restoringRequestsAndLimitsTheStringsThatAPayloadExpandsTo() throws Exception {
    Value value = load(FILE, new RdbDigest());
    byte[] payload = ValueDump.encode(value);
    assertEquals(payload.length, ValueDump.measure(value));
    assertTrue(payload.length < MIB);

    AtomicLong requested = new AtomicLong();
    ValueLimits limits = new ValueLimits();
    Value restored =
        ValueDump.decode(ByteBuffer.wrap(payload), limits, TYPES, 4 * MIB, requested::addAndGet);
    assertEquals(DatasetDigest.of(value, false), DatasetDigest.of(restored, false));
    assertEquals(1, (double) requested.get() / value.sizeBytes(), 0.05);
    assertThrows(
        ValueDump.WrongValue.class,
        () -> ValueDump.decode(ByteBuffer.wrap(payload), limits, TYPES, 2 * MIB, _ -> {}));
  }

  private record Target(ValueDivider.Sink sink) implements CommandTarget {
    @Override
    public void sendOfKey(byte[] key, boolean optional, int database, long offset, byte[]... words)
        throws IOException {
      sink.send(words);
    }

    @Override
    public void sendEverywhere(int database, long offset, byte[]... words) {
      throw new AssertionError();
    }

    @Override
    public void send(int database, long offset, byte[]... words) {
      throw new AssertionError();
    }

    @Override
    public void sendTransaction(List<StreamPlayer.Command> queued, long offset) {
      throw new AssertionError();
    }

    @Override
    public void sent(long offset, long selected) {}

    @Override
    public long sentOffset() {
      return 0;
    }
  }
}
