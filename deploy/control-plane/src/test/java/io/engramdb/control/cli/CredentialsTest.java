package io.engramdb.control.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CredentialsTest {
  private static final String PROPERTY = "aws.sharedCredentialsFile";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void aFileMayHaveAByteOrderMark(String charset, @TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("credentials"),
            "\uFEFF[default]\r\naws_access_key_id = id\r\naws_secret_access_key = secret\r\n",
            Charset.forName(charset));
    assertEquals("secret", Credentials.ofFile(file).secretAccessKey());
    System.setProperty(PROPERTY, file.toString());
    try {
      assertEquals("id", Credentials.ofProfile("default").accessKeyId());
    } finally {
      System.clearProperty(PROPERTY);
    }
  }
}
