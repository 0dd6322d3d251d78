package io.engramdb.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls the launcher's shell functions. */
@NullMarked
class LauncherScriptsIT {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "0::/,               memory.max,                       1073741824,          697m",
    "0::/a/b,            a/b/memory.max,                   402653184,           128m",
    "0::/a/b,            a/memory.max,                     4294967296,          1024m",
    "0::/a/b,            a/b/memory.high,                  4294967296,          3683m",
    "4:memory:/a/b,      memory/a/memory.limit_in_bytes,   4294967296,          1024m",
    "0::/,               memory.max,                       max,                 ''",
    "0::/,               memory.max,                       17179869184,         ''",
    "4:memory:/a:b c,    memory/a:b c/memory.limit_in_bytes, 1073741824,        697m",
    "4:memory:/on/host,  memory/memory.limit_in_bytes,     1073741824,          697m",
    "4:memory:/,         memory/memory.limit_in_bytes,     9223372036854771712, ''"
  })
  void heapFollowsTheCgroupLimit(String group, String file, String limit, String heap)
      throws IOException {
    write("proc/meminfo", "MemTotal: 8388608 kB");
    write("proc/self/cgroup", "5:cpu,cpuacct:/other\n" + group);
    write("sys/fs/cgroup/" + file, limit);

    Command.Result result = bash(". deploy/launcher/heap.sh; automatic_heap \"$0\"").orFail();

    assertEquals(heap, result.out().strip());
    assertEquals("", result.err());
  }

  @ParameterizedTest
  @CsvSource({"25.0.1, false", "26, true", "31.0.2, true"})
  void laterJavaVersionsMayWriteFinalFields(String version, boolean permitted) throws IOException {
    write("bin/java", "");
    write("release", "JAVA_VERSION=\"" + version + "\"");
    String script =
        "home=. node_jar=$0/node.jar java=$0/bin/java; . deploy/launcher/jvm.sh; select_flags node;"
            + " echo \"${flags[*]}\"";
    assertEquals(permitted, bash(script).orFail().out().contains("final-field-mutation"));
  }

  @Test
  void theJvmGetsErrorMessagesInEnglish() throws IOException {
    write("bin/java", "#!/bin/sh\necho \"$LANGUAGE\"");
    assertTrue(directory.resolve("bin/java").toFile().setExecutable(true));
    write("release", "JAVA_VERSION=\"25\"");
    String script =
        "export LANGUAGE=de; home=. node_jar=$0/node.jar java=$0/bin/java;"
            + " . deploy/launcher/jvm.sh; launch node";
    assertEquals("en", bash(script).orFail().out().strip());
  }

  @Test
  void hostKeepsAThirdOutsideTheHeap() {
    String command = ". deploy/launcher/heap.sh; heap_for_limit_mb 4096 host";
    assertEquals("2602", bash(command).orFail().out().strip());
  }

  @ParameterizedTest
  @CsvSource({"'echo Linux', true", "'echo Darwin', false", "'exit 127', true"})
  void onlyLinuxGetsTheFlagsThatOtherJvmsRefuse(String uname, boolean linux) throws IOException {
    write("uname", "#!/bin/sh\n" + uname);
    assertTrue(directory.resolve("uname").toFile().setExecutable(true));
    for (String command : List.of("node", "log-voter", "snapshotter", "host", "rehearse")) {
      String flags =
          bash("PATH=$0:$PATH home=. node_jar=$0/node.jar; . deploy/launcher/jvm.sh; select_flags "
                  + (command + "; echo \"${flags[*]}\""))
              .orFail()
              .out();
      assertTrue(flags.contains("UseG1GC"), flags);
      assertEquals(linux, flags.contains("UseTransparentHugePages"), flags);
      assertEquals(linux && command.equals("host"), flags.contains("TrimNativeHeap"), flags);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ENGRAM_HEAP=128m, 2 true",
    "ENGRAM_HEAP=128m MALLOC_ARENA_MAX=4, 4 true",
    "ENGRAM_HEAP=256m, unset false",
    "ENGRAM_HEAP=, unset false"
  })
  void onlyASmallHeapSavesNativeMemory(String environment, String expected) {
    String script =
        """
        unset MALLOC_ARENA_MAX; export %s; home=. node_jar=$0/node.jar; . deploy/launcher/jvm.sh
        is_linux() { true; }; select_flags node; small_pages=false
        [[ ${flags[*]} != *-UseTransparentHugePages* ]] || small_pages=true
        echo "$(printenv MALLOC_ARENA_MAX || echo unset) $small_pages"
        """
            .formatted(environment);
    assertEquals(expected, bash(script).orFail().out().strip());
  }

  @ParameterizedTest
  @CsvSource({
    "128m, '',                      true",
    "128m, --flash-size 0,          true",
    "128m, --flash-size 1gb,        false",
    "255m, $0/flash.conf,           false",
    "256m, $0/flash.conf,           true",
    "'',   --flash-size 1gb,        true"
  })
  void aSmallHeapWithAFlashTierHasNoRoomForTheCache(String heap, String arguments, boolean cached)
      throws IOException {
    write("flash.conf", "flash-size 1gb");
    String script =
        """
        ENGRAM_HEAP=%s home=. node_jar=$0/node.jar; . deploy/launcher/jvm.sh
        is_linux() { true; }; cache_matches_jars() { true; }; jvm_checks_cached_jars() { true; }
        select_flags node %s; echo "${flags[*]}"
        """
            .formatted(heap, arguments);
    assertEquals(cached, bash(script).orFail().out().contains("-XX:AOTCache="));
  }

  @ParameterizedTest
  @CsvSource({"'', 256", "200, 64", "256, 64", "512, 192", "8192, 256"})
  void theHeapOfAnEndpointFitsItsMemoryLimit(String limitMb, String heapMb) {
    String script = ". deploy/launcher/heap.sh; endpoint_heap_mb '" + limitMb + "'";
    assertEquals(heapMb, bash(script).orFail().out().strip());
  }

  @ParameterizedTest
  @CsvSource({
    "has_maven, Apache Maven 3.8.7,        false",
    "has_maven, Apache Maven 3.9.16 (abc), false",
    "has_maven, Apache Maven 3.10.0 (abc), true",
    "has_maven, Apache Maven 4.0.0,        true",
    "has_maven, '',                        false",
    "has_node,  v8.17.0,                   false",
    "has_node,  v24.21.0,                  false",
    "has_node,  v26.0.0,                   true",
    "has_node,  v27.1.0,                   true",
    "has_node,  '',                        false"
  })
  void aToolThatIsTooOldCountsAsMissing(String check, String version, boolean accepted) {
    String script =
        ". .mvn/tools.sh; mvn() { echo '%s'; }; node() { mvn; }; npm() { true; }; %s"
            .formatted(version, check);
    assertEquals(accepted ? 0 : 1, bash(script).exitCode());
  }

  @Test
  void aMavenReleaseWithAnotherChecksumIsNotInstalled() {
    Command.Result result =
        bash(
            """
            . .mvn/tools.sh
            mvn() { [[ $* =~ apache-maven:([^:]+) ]] && touch "apache-maven-${BASH_REMATCH[1]}-bin.tar.gz"; }
            provide_maven
            """);
    assertEquals(3, result.exitCode(), result::toString);
    assertTrue(result.err().contains("checksum"), result::toString);
    assertTrue(result.err().contains("needs Maven 3.10"), result::toString);
    assertFalse(Files.exists(directory.resolve("maven-release")));
  }

  @Test
  void downloadIsUnpackedOnceAndOnlyWithTheRightChecksum() throws IOException {
    byte[] archive =
        Files.readAllBytes(
            new TarContents()
                .text("tool-1/bin/tool", "content")
                .writeGzip(directory.resolve("a"), 1));
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, archive.length);
          exchange.getResponseBody().write(archive);
          exchange.close();
        });
    String url = "http://127.0.0.1:" + server.getAddress().getPort();
    String install =
        ". .mvn/tools.sh; install_once tool unpack_download %s/tool.tar.gz %s"
            .formatted(url, DigestUtils.sha256Hex(archive));
    server.start();
    try {
      Command.Result wrong =
          bash(". .mvn/tools.sh; ENGRAM_NODEJS_MIRROR=" + url + " download_node");
      assertEquals(1, wrong.exitCode());
      assertTrue(wrong.err().contains("checksum"), wrong::toString);
      assertFalse(Files.exists(directory.resolve("nodejs-release")));

      bash(install).orFail();
      assertEquals("content", Files.readString(directory.resolve("tool/bin/tool")));
      assertEquals("", bash(install).orFail().err());
    } finally {
      server.stop(0);
    }
  }

  private void write(String name, String text) throws IOException {
    Files.writeString(FileTrees.withParents(directory.resolve(name)), text + "\n");
  }

  private Command.Result bash(String script) {
    return Command.run(
        Duration.ofMinutes(1),
        Settings.root(),
        Map.of("ENGRAM_TOOLS", directory.toString(), "no_proxy", "127.0.0.1"),
        List.of("bash", "-uc", script, directory.toString()));
  }
}
