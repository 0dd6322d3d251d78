package io.engramdb.snapshot.tool;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.sun.management.ThreadMXBean;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbException;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import io.engramdb.testing.rdb.OutsideCorpus;
import io.engramdb.testing.rdb.RedisServer;
import io.engramdb.testing.rdb.ServerFile;
import io.engramdb.testing.rdb.ServerFile.Kind;
import io.engramdb.testing.rdb.ServerFile.Saved;
import io.engramdb.testing.rdb.ServerFile.Server;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Files that other programs wrote, with their content as a server read it; and damaged ones. */
class CorpusTest {
  /** More than any file of the corpus takes, and far less than damaged ones claim. */
  private static final long MAX_ALLOCATED_BYTES = 8 << 20;

  private static final long MAX_ELAPSED_MS = 10_000;
  private static final Pattern IDLE = Pattern.compile("\"lruIdleSecondsApprox\":(\\d+)");
  private static final Pattern CODE = Pattern.compile("\"code\": \"([^\"]*)\"");

  /** The loading server's clock went on while it was asked. */
  private static final long IDLE_TOLERANCE_SECONDS = 2;

  @TempDir Path temp;

  @TestFactory
  Stream<DynamicTest> goodFilesHoldWhatTheServerRead() throws IOException {
    return Stream.concat(
        ServerFile.all().map(kind -> dynamicTest("" + kind, () -> checkContent(kind.write(temp)))),
        OutsideCorpus.valid().stream()
            .map(file -> dynamicTest(name(file), () -> checkContent(described(file)))));
  }

  @TestFactory
  Stream<DynamicTest> damagedFilesAreRefusedInLittleTimeAndMemory() throws IOException {
    return Stream.concat(
        DamagedFiles.crafted().entrySet().stream()
            .map(file -> dynamicTest(file.getKey(), () -> checkRefused(file.getValue()))),
        Stream.concat(OutsideCorpus.corrupt().stream(), OutsideCorpus.refused().stream())
            .map(file -> dynamicTest(name(file), () -> checkRefused(file))));
  }

  @ParameterizedTest
  @EnumSource
  void damagedCopiesOfAServersFileAreRefused(Server server) throws IOException {
    for (Kind kind : List.of(Kind.STREAMS, Kind.IDLE_TIMES)) {
      DamagedFiles.copiesOf(Files.readAllBytes(new ServerFile(server, kind).write(temp).file()))
          .forEach((name, file) -> assertAll(kind + ", " + name, () -> checkRefused(file)));
    }
  }

  @Test
  void modulesAreSteppedOverExactlyIfAsked() throws IOException {
    Path withModule;
    try (RedisServer redis = Server.REDIS_8.start(temp)) {
      // Vector sets are a module that is built into Redis 8.
      redis.call("VADD", "vectors", "VALUES", 2, "1", "0.5", "element");
      redis.call("SET", "string", "x");
      redis.call("SAVE");
      withModule = redis.file();
    }
    checkRefused(withModule);
    assertEquals(RdbFault.MODULE, checkModulesAreSteppedOver(withModule));
    for (Path file : OutsideCorpus.refused()) {
      checkModulesAreSteppedOver(file);
    }
  }

  /** Returns why the file is refused by default. */
  private static RdbFault checkModulesAreSteppedOver(Path file) throws IOException {
    RdbReport refused = RdbCheck.check(file, ModulePolicy.FAIL);
    assertNotNull(refused.fault(), file::toString);
    if (refused.fault().fault() == RdbFault.MODULE) {
      RdbReport skipped = RdbCheck.check(file, ModulePolicy.SKIP);
      assertTrue(skipped.isWhole(), () -> file + ": " + skipped.text());
      assertTrue(skipped.text().contains("modules was stepped over"), skipped::text);
    }
    return refused.fault().fault();
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }

  private static Saved described(Path file) throws IOException {
    String base = name(file).replace(".rdb", "");
    return new Saved(
        file,
        expected(file.resolveSibling(base + ".expected.jsonl.gz")),
        expectedFunctions(file.resolveSibling(base + ".meta.json")),
        Duration.ZERO);
  }

  private static void checkContent(Saved saved) throws IOException {
    Path file = saved.file();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RdbDump.dump(file, RdbDump.Order.KEY, ModulePolicy.FAIL, out);
    List<String> got = out.toString(StandardCharsets.US_ASCII).lines().toList();
    List<String> expected = saved.keys();
    assertEquals(expected.size(), got.size(), "keys");
    long tolerance = IDLE_TOLERANCE_SECONDS + saved.age().toSeconds();
    for (int i = 0; i < got.size(); i++) {
      assertEquals(withoutIdle(expected.get(i)), withoutIdle(got.get(i)));
      assertTrue(Math.abs(idle(expected.get(i)) - idle(got.get(i))) <= tolerance);
    }
    assertEquals(saved.functions(), functions(file), "functions");
    RdbReport report = RdbCheck.check(file, ModulePolicy.FAIL);
    assertTrue(report.isWhole(), report::text);
    assertEquals(expected.size(), report.keys().total());
  }

  private static List<String> expected(Path file) throws IOException {
    try (GZIPInputStream in = new GZIPInputStream(Files.newInputStream(file))) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().toList();
    }
  }

  private static String withoutIdle(String line) {
    return IDLE.matcher(line).replaceAll("\"lruIdleSecondsApprox\":?");
  }

  private static long idle(String line) {
    Matcher matcher = IDLE.matcher(line);
    return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
  }

  private static List<String> expectedFunctions(Path meta) throws IOException {
    List<String> sources = new ArrayList<>();
    Matcher matcher = CODE.matcher(Files.readString(meta));
    while (matcher.find()) {
      sources.add(
          new String(Base64.getDecoder().decode(matcher.group(1)), StandardCharsets.ISO_8859_1));
    }
    return sources.stream().sorted().toList();
  }

  private static List<String> functions(Path file) throws IOException {
    List<String> sources = new ArrayList<>();
    JsonKeys collector =
        new JsonKeys(JsonOutput.held(), Long.MAX_VALUE) {
          @Override
          public void function(byte[] source) {
            sources.add(new String(source, StandardCharsets.ISO_8859_1));
          }
        };
    try (RdbReader reader = RdbReader.open(file, RdbLimits.DEFAULT, ModulePolicy.FAIL)) {
      reader.read(collector);
    }
    return sources.stream().sorted().toList();
  }

  private void checkRefused(byte[] file) throws IOException {
    checkRefused(Files.write(temp.resolve("damaged.rdb"), file));
  }

  private static void checkRefused(Path file) throws IOException {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long startNs = System.nanoTime();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (boolean sizeKnown : new boolean[] {true, false}) {
      RdbException fault = fault(file, sizeKnown);
      assertNotNull(fault, "was taken");
      assertTrue(fault.offset() >= 0 && fault.offset() <= Files.size(file), fault::getMessage);
    }
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    long elapsedMs = (System.nanoTime() - startNs) / 1_000_000;
    assertTrue(allocated < MAX_ALLOCATED_BYTES, allocated + " bytes were allocated");
    assertTrue(elapsedMs < MAX_ELAPSED_MS, elapsedMs + " ms");
  }

  private static @Nullable RdbException fault(Path file, boolean sizeKnown) throws IOException {
    try (RdbReader reader =
        sizeKnown
            ? RdbReader.open(file, RdbLimits.DEFAULT, ModulePolicy.FAIL)
            : RdbReader.of(Files.newInputStream(file), RdbLimits.DEFAULT, ModulePolicy.FAIL)) {
      reader.read(new JsonKeys(JsonOutput.held(), Long.MAX_VALUE));
      return null;
    } catch (RdbException e) {
      return e;
    }
  }
}
