package io.engramdb.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the launcher of a clone whose path has a space. Scripts replace Java and Maven, so that a
 * test can choose the JDK's version, and hold or fail a training.
 */
@NullMarked
@Tag("cluster")
class CloneLauncherIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String JAR = "node/target/node-1.jar";
  private static final String LIBRARY = "node/target/lib/txlog-1.jar";
  private static final String CACHE = "node/target/engram.aot";
  private static final String JAVA =
      """
      #!/usr/bin/env bash
      cd "${0%/*}/.." || exit
      case $* in
        -version) echo 'openjdk version "25"' ;;
        -Xinternalversion) echo "Server VM for linux-amd64 JRE ($(cat version)), built" ;;
        *AOTMode=record*)
          echo "$$ $(nice) ${ENGRAM_DIR:-unset}" >>trainings
          while [ -e hold ]; do sleep 0.1; done
          [ ! -e fail ] ;;
        *AOTMode=create*) last=${!#}; echo cache >"${last#*=}" ;;
        *) echo "$*" ;;
      esac
      """;

  @TempDir Path directory;

  @BeforeEach
  void createClone() throws IOException {
    for (String name :
        List.of(
            "engram",
            "deploy/launcher",
            ".mvn/aot-cache",
            ".mvn/build.sh",
            ".mvn/check-system",
            ".mvn/debian-tools.sh",
            ".mvn/java25",
            ".mvn/tools.sh")) {
      FileTrees.copy(Settings.root().resolve(name), file(name));
    }
    script("bin/java", JAVA);
    script("bin/mvn", "#!/bin/sh\necho Apache Maven 3.10.3\ntouch " + LIBRARY);
    write("version", "25.0.3+9-LTS");
    write("trainings", "");
    write("pom.xml", "");
    Files.createDirectories(file("node/core/src"));
    write(LIBRARY, "");
    write(JAR, "");
  }

  @AfterEach
  void stopTraining() throws IOException {
    Files.deleteIfExists(file(CACHE + ".training"));
    awaitNoProcess();
  }

  @ParameterizedTest
  @CsvSource({
    "25+36,        false",
    "25.0.2+10,    false",
    "25.0.3+9-LTS, true",
    "25.0.10.1+7,  true",
    "26+35,        false",
    "26.0.2+7,     true",
    "27-ea+20,     true"
  })
  void onlyAJvmThatChecksTheJarsGetsACache(String version, boolean checks) throws IOException {
    write("version", version);
    bash(".mvn/aot-cache").orFail();
    assertEquals(checks, Files.exists(file(CACHE)));

    write(CACHE, "cache");
    assertEquals(checks, serverGetsCache());
    assertEquals(
        checks, new BuildJdk(Runtime.Version.parse(version), LocalDate.EPOCH).checksCachedJars());
  }

  @ParameterizedTest
  @ValueSource(strings = {JAR, LIBRARY})
  void aChangedJarVoidsTheCache(String jar) throws IOException {
    bash(".mvn/aot-cache && .mvn/aot-cache").orFail();
    assertEquals(1, trainings().size());
    assertTrue(serverGetsCache());

    change(jar);
    assertFalse(serverGetsCache());
    bash(".mvn/aot-cache").orFail();
    assertTrue(serverGetsCache());
  }

  @Test
  void aBuildRemovesTheOutdatedCache() throws IOException {
    bash(".mvn/aot-cache").orFail();
    change("pom.xml");
    bash("./engram status").orFail();
    assertFalse(Files.exists(file(CACHE)));
  }

  @Test
  void anUpdateOfTheJdkRepeatsTheTraining() throws IOException {
    bash(".mvn/aot-cache").orFail();
    write("version", "25.0.4+7-LTS");
    bash("./engram up").orFail();
    awaitNoProcess();
    assertEquals(2, trainings().size());

    bash("./engram up").orFail();
    awaitNoProcess();
    assertEquals(2, trainings().size());
  }

  @Test
  void upEndsBeforeItsOneTrainingAndClosesItsPipes() throws IOException {
    write("hold", "");
    bash("ENGRAM_DIR=data ./engram up 2>&1 5>&1 | cat").orFail();
    awaitTraining();
    bash("./engram up").orFail();
    assertFalse(serverGetsCache());

    Files.delete(file("hold"));
    awaitNoProcess();
    assertTrue(serverGetsCache());
    assertEquals(1, trainings().size());
    assertTrue(trainings().getFirst().endsWith(" 19 unset"), trainings()::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"./engram down", "touch pom.xml; ./engram status", "rm -r node/target"})
  void aTrainingInTheBackgroundIsCancelled(String command) throws IOException {
    write("hold", "");
    bash("./engram up").orFail();
    awaitTraining();

    bash(command).orFail();
    awaitNoProcess();
    assertFalse(Files.exists(file(CACHE)));
    try (Stream<Path> leftovers = Files.list(directory.resolve("tmp"))) {
      assertEquals(List.of(), leftovers.toList());
    }
  }

  @Test
  void aTrainingInTheForegroundReplacesOneInTheBackground() throws IOException {
    write("hold", "");
    bash("./engram up").orFail();
    awaitTraining();

    bash("""
    read -r first _ <trainings
    .mvn/aot-cache &
    while kill -0 "$first"; do sleep 0.1; done
    rm hold
    wait $!
    """)
        .orFail();
    assertTrue(serverGetsCache());
  }

  @Test
  void aJarThatChangesDuringTheTrainingFailsIt() throws IOException {
    write("hold", "");
    Command.Result result =
        bash(
            """
            .mvn/aot-cache &
            until [ -s trainings ]; do sleep 0.1; done
            sleep 0.1; touch node/target/lib/*.jar; rm hold
            wait $!
            """);
    assertEquals(1, result.exitCode(), result::toString);
    assertFalse(serverGetsCache());
  }

  @ParameterizedTest
  @CsvSource({"fail, exited with 1", "hold, is stuck"})
  void aFailedTrainingIsReportedAndCanBeRepeated(String fault, String reason) throws IOException {
    write(fault, "");
    Command.Result result = bash("ENGRAM_TRAINING_IDLE_SECONDS=2 .mvn/aot-cache");
    assertEquals(1, result.exitCode(), result::toString);
    assertTrue(result.err().contains(reason), result::toString);
    awaitNoProcess();

    Files.delete(file(fault));
    bash(".mvn/aot-cache").orFail();
    assertTrue(serverGetsCache());
  }

  @ParameterizedTest
  @CsvSource({
    "Linux x86_64,      ldd (GNU libc) 2.36, ''",
    "Linux aarch64,     ldd (GNU libc) 2.36, ''",
    "Darwin arm64,      not found,           ''",
    "Linux x86_64,      musl libc (x86_64),  Linux x86_64 with musl",
    "Linux riscv64,     ldd (GNU libc) 2.36, Linux riscv64",
    "MINGW64_NT x86_64, ldd (cygwin) 3.5,    MINGW64_NT x86_64"
  })
  void anotherSystemIsRefusedBeforeTheBuild(String uname, String ldd, String refused)
      throws IOException {
    script("bin/uname", "#!/bin/sh\necho '" + uname + "'");
    script("bin/ldd", "#!/bin/sh\necho '" + ldd + "' >&2");
    script(".mvn/test", "#!/bin/sh");
    change("pom.xml");

    for (String command : List.of("./engram status", "./engram test")) {
      Command.Result result = bash(command);
      assertEquals(refused.isEmpty() ? 0 : 3, result.exitCode(), result::toString);
      assertEquals(!refused.isEmpty(), result.err().endsWith("this is " + refused + "\n"));
    }
    assertEquals(refused.isEmpty(), Files.exists(file("node/target/engram-built")));
  }

  private boolean serverGetsCache() {
    return bash("ENGRAM_BUILD=no ./engram node").orFail().out().contains("-XX:AOTCache=");
  }

  private List<String> trainings() throws IOException {
    return Files.readAllLines(file("trainings"));
  }

  private void awaitTraining() {
    Await.until("a training", LIMIT, () -> !trainings().isEmpty());
  }

  private void awaitNoProcess() {
    Await.until(
        "the end of the clone's processes",
        LIMIT,
        () ->
            ProcessHandle.allProcesses()
                .map(process -> process.info().commandLine())
                .flatMap(Optional::stream)
                .noneMatch(line -> line.contains(file("").toString())));
  }

  /** Makes a file newer than all that exist, also where modification times are coarse. */
  private void change(String name) throws IOException {
    Await.passes(Duration.ofMillis(20));
    Files.setLastModifiedTime(file(name), FileTime.from(Instant.now()));
    Await.passes(Duration.ofMillis(20));
  }

  private Path file(String name) {
    return directory.resolve("my clone").resolve(name);
  }

  private void write(String name, String text) throws IOException {
    Files.writeString(FileTrees.withParents(file(name)), text);
  }

  private void script(String name, String text) throws IOException {
    write(name, text);
    assertTrue(file(name).toFile().setExecutable(true));
  }

  private Command.Result bash(String script) {
    String setup = "unset ENGRAM_BUILD; mkdir -p \"$TMPDIR\"; PATH=$PWD/bin:$PATH\n";
    return Command.run(
        LIMIT,
        file(""),
        Map.of(
            "ENGRAM_JAVA", file("bin/java").toString(),
            "TMPDIR", directory.resolve("tmp").toString()),
        List.of("bash", "-uc", setup + script));
  }
}
