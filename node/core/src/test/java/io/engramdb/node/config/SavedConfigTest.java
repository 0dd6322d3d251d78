package io.engramdb.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Configuration files as editors, other servers and orchestrators leave them. */
@NullMarked
class SavedConfigTest {
  @TempDir Path temp;

  private Configuration load(String text, Charset charset) throws IOException, ConfigException {
    return ConfigSources.load(
        ConfigTable.standard(),
        Files.writeString(temp.resolve("a.conf"), text, charset),
        Map.of(),
        List.of());
  }

  private Configuration load(String text) throws IOException, ConfigException {
    return load(text, StandardCharsets.UTF_8);
  }

  private String errors(String text) {
    return String.valueOf(
        assertThrows(ConfigException.class, () -> load(text, StandardCharsets.ISO_8859_1))
            .getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aByteOrderMarkSelectsTheEncoding(String charset) throws Exception {
    assertEquals(
        "voilà", load("\uFEFFrequirepass voilà\r\n", Charset.forName(charset)).text("requirepass"));
  }

  @Test
  void aLatin1CommentLoadsAndSurvivesARewrite() throws Exception {
    Configuration loaded = load("# Größe\nport 7001\n", StandardCharsets.ISO_8859_1);
    assertEquals(7001, loaded.number("port"));
    ConfigFile.rewriteAll(loaded);
    assertEquals(
        "# Größe",
        Files.readAllLines(temp.resolve("a.conf"), StandardCharsets.ISO_8859_1).getFirst());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "requirepass sesame # prod",
        "requirepass \"sesame\" #prod",
        "requirepass open sesame",
        "bind 127.0.0.1 # local",
        "user app on >sesame # prod",
        "include *.none # more",
        "dir /data # disk"
      })
  void surplusWordsAreRefusedWithoutShowingThem(String line) {
    String message = errors(line);
    assertTrue(message.contains("wrong number of arguments"), message);
    assertFalse(message.contains("sesame"), message);
  }

  @Test
  void valuesKeepTheirHashSignsBlanksAndEscapes() throws Exception {
    assertEquals("sesame # prod", load("requirepass \"sesame # prod\"").text("requirepass"));
    assertEquals("#a#", load("requirepass #a#").text("requirepass"));
    assertEquals("pä", load("requirepass \"p\\xc3\\xa4\"").text("requirepass"));
    assertEquals("pä", load("requirepass \"p\\xe4\"").text("requirepass"));
    assertEquals(
        "03:00-04:00 Europe/Berlin",
        load("snapshot-window 03:00-04:00 Europe/Berlin").text("snapshot-window"));
  }

  @Test
  void allErrorsAreReportedInOrder() {
    String message =
        errors("port x\nsave 1\nsave 1 1\ndir \"open\nnosuch 1\nrequirepass ä\ntimeout\n");
    assertEquals(
        List.of("1", "2", "4", "5", "6", "7"),
        message.lines().map(line -> line.replaceFirst(".*a\\.conf:(\\d+):.*", "$1")).toList());
    assertEquals(1, errors("include a.conf\n".repeat(9)).lines().count());
    assertTrue(errors("x\n".repeat(150)).endsWith("and 50 more errors"));
  }

  @Test
  void directivesOfNewerServersLoad() throws Exception {
    Configuration loaded =
        load(
            """
            array-slice-size 2048
            hide-user-data-from-log yes
            dual-channel-replication-enabled no
            rdb-version-check relaxed
            commandlog-execution-slower-than 77
            commandlog-reply-larger-than -1
            primaryauth sesame
            """);
    assertEquals(77, loaded.number("slowlog-log-slower-than"));
    assertEquals("sesame", loaded.text("masterauth"));
    assertTrue(errors("cluster-databases 16").contains("one database"));
  }

  @Test
  void directivesThatRedisAndValkeyDoNotListAreAccepted() throws Exception {
    Configuration loaded =
        load(
            """
            cluster-message-gossip-perc 20
            cluster-ping-interval 100
            cluster-slot-migration-max-archived-tasks 8
            cluster-slot-migration-sync-buffer-drain-timeout 1000
            debug-context "a text"
            enable-debug-assert yes
            io-threads-always-active yes
            lazyexpire-nested-arbitrary-keys no
            loading-process-events-interval-bytes 1024
            min-io-threads-avoid-copy-reply 0
            min-string-size-avoid-copy-reply 0
            min-string-size-avoid-copy-reply-threaded 0
            repl-rdb-channel no
            use-exit-on-panic yes
            watchdog-period 500
            """);
    assertEquals(500, loaded.number("watchdog-period"));
  }

  @Test
  void theDeprecatedLuaFunctionsCannotBeEnabled() throws Exception {
    for (String name : List.of("lua-enable-deprecated-api", "lua-enable-insecure-api")) {
      assertEquals("no", load(name + " no").text("lua-enable-deprecated-api"));
      assertTrue(errors(name + " yes").contains("sandbox"));
    }
  }

  @Test
  void kubernetesServiceLinksAreIgnored() throws Exception {
    Map<String, String> environment =
        Map.of(
            "ENGRAM_PORT",
            "tcp://10.0.0.1:7000",
            "ENGRAM_METRICS_PORT",
            "tcp://10.0.0.2:9121",
            "ENGRAM_TIMEOUT",
            "5");
    Configuration loaded = ConfigSources.load(ConfigTable.standard(), null, environment, List.of());
    assertEquals(
        List.of(6379L, 0L, 5L),
        Stream.of("port", "metrics-port", "timeout").map(loaded::number).toList());
  }
}
