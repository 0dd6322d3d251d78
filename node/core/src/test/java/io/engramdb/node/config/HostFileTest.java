package io.engramdb.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class HostFileTest {

  @Test
  void readsWhatEditorsWrite(@TempDir Path root) throws Exception {
    Path file =
        Files.writeString(
            root.resolve("host.conf"),
            "\uFEFF# zone a\r\nSHARDS\t3 \r\n\r\nmember ./a.conf\r\n member 'b c/d.conf'");
    assertEquals(
        new HostFile(3, List.of(root.resolve("a.conf"), root.resolve("b c/d.conf"))),
        HostFile.read(file));
  }

  @ParameterizedTest
  @CsvSource({
    "member a, exactly one 'shards' line",
    "shards 0, :1: shards: must be a number",
    "shards 99999999999, :1: shards: must be a number",
    "shards 1;member a;member b, 2 members are listed",
    "shards 2;member a;member ./a, :3: member: this file is listed twice",
    "shards 2;member a b, :2: member: wrong number of arguments",
    "shards 2;member \"\\x00\", :2: member: ",
    "shards 2;port 6379, :2: port: a host file has only"
  })
  void errorsNameTheirCause(String lines, String expected, @TempDir Path root) throws Exception {
    Path file = Files.writeString(root.resolve("host.conf"), lines.replace(';', '\n'));
    String message = assertThrows(ConfigException.class, () -> HostFile.read(file)).getMessage();
    assertTrue(message.contains(expected), message);
  }

  @Test
  void startFlagsApplyOnce(@TempDir Path root) throws Exception {
    Path member = root.resolve("a.conf");
    List<String> flags = List.of("--dir", "a \"b\"\n\\ä", "--logfile", "");
    HostFile.requestStart(member, flags);
    assertEquals(flags, HostFile.takeStartRequest(member));
    assertEquals(List.of(), HostFile.takeStartRequest(member));
  }
}
