package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.MemberSetting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class ConfigurationCheckTest {
  @Test
  void passesWhileThePortIsTakenAndCreatesNothing(@TempDir Path directory) throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String text = "flash-size 64mb;user app on ~* +get +json.set;rename-command keys k";
      Path file = write(directory, text + ";port " + taken.getLocalPort());
      List<String> words = List.of(ConfigurationCheck.FLAG, file.toString());
      assertEquals(0, ConfigurationCheck.report(words, MemberSetting.Role.DATA));
      assertEquals(1, ConfigurationCheck.report(words, MemberSetting.Role.LOG_VOTER));
    }
    assertEquals(List.of("engram.conf"), List.of(directory.toFile().list()));
  }

  @ParameterizedTest
  @CsvSource({
    "maxmemroy 1gb, maxmemroy",
    "log-join yes, log-join",
    "cluster-enabled yes;replicaof 127.0.0.1 1, replicaof",
    "flash-size 1mb, flash-size",
    "cluster-secret-file absent, cluster-secret-file",
    "tls-optional yes;tls-auth-clients no;tls-cert-file absent;tls-key-file absent, absent",
    "tls-cluster yes;tls-cert-file absent;tls-key-file absent;tls-ca-cert-file absent, absent",
    "data-key-file absent, data-key-file",
    "snapshot-store ftp://backups, snapshot-store",
    "snapshot-store file:/backups?key-file=absent, key-file",
    "sentinel-port 6379, sentinel-port",
    "tls-port 6379;tls-cert-file absent;tls-key-file absent, tls-port must differ",
    "dir /dev/null/data, dir: /dev/null",
    "logfile absent/engram.log, logfile",
    "aclfile absent, absent",
    "user app on +gett, user app",
    "rename-command flushal x, rename-command"
  })
  void namesWhatWouldRefuseAStart(String text, String subject, @TempDir Path directory) {
    String errors = errors(directory, text);
    assertTrue(errors.contains(subject), errors);
  }

  @Test
  void reportsIndependentErrorsTogether(@TempDir Path directory) {
    assertEquals(2, errors(directory, "flash-size 1mb;data-key-file absent").lines().count());
  }

  @Test
  void aHostNamesTheFileOfEachWrongMember(@TempDir Path directory) throws IOException {
    Path good = write(Files.createDirectory(directory.resolve("a")), "");
    Path bad = write(Files.createDirectory(directory.resolve("b")), "flash-size 1mb");
    Path host = directory.resolve("host.conf");
    assertEquals(0, HostMain.check(Files.writeString(host, "shards 1\nmember " + good), null));
    assertEquals(1, HostMain.check(Files.writeString(host, "shards 1\nmember " + bad), null));
    ConfigException errors =
        assertThrows(
            ConfigException.class,
            () -> ConfigurationCheck.runHosted(1, Map.of(good, List.of(), bad, List.of())));
    assertEquals(bad + ": flash-size must be 0 or at least 16mb", errors.getMessage());
    assertEquals(Set.of("a", "b", "host.conf"), Set.of(directory.toFile().list()));
  }

  private static String errors(Path directory, String text) {
    return String.valueOf(
        assertThrows(
                ConfigException.class,
                () ->
                    ConfigurationCheck.run(
                        ServerArguments.load(List.of(write(directory, text).toString()), Map.of()),
                        MemberSetting.Role.DATA,
                        new NodeRuntime(1)))
            .getMessage());
  }

  private static Path write(Path directory, String text) throws IOException {
    return Files.writeString(
        directory.resolve("engram.conf"), "dir \"" + directory + "\"\n" + text.replace(';', '\n'));
  }
}
