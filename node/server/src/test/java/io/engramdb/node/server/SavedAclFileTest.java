package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.rdb.TextClient;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("cluster")
class SavedAclFileTest {
  @TempDir Path temp;

  @Test
  void everyEncodingGivesTheSameUser() throws Exception {
    Path file = Files.createFile(temp.resolve("users.acl"));
    try (LoneNode node = new LoneNode(temp.resolve("node"), "--aclfile", file.toString())) {
      for (String charset : List.of("UTF-8", "UTF-16LE", "ISO-8859-1")) {
        String start = charset.startsWith("UTF") ? "\uFEFF" : "# Büro\r\n";
        Files.writeString(
            file, start + "user app on +@all >" + charset + "\r\n", Charset.forName(charset));
        assertEquals("+OK|", node.client.ask("ACL LOAD"));
        try (TextClient client = new TextClient(node.port)) {
          assertEquals("OK", client.call("AUTH", "app", charset));
        }
      }
      Files.writeString(file, "user app on >sesame # prod\n");
      assertTrue(node.client.ask("ACL LOAD").contains("trailing comment"));
    }
  }
}
