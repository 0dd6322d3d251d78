package io.engramdb.node.base;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads text files as editors save them. */
@NullMarked
public final class TextLines {
  private static final int MAX_FILE_BYTES = 64 << 20;
  private static final Pattern BOM = Pattern.compile("(?<![^\r\n])" + encode("\uFEFF"));

  private TextLines() {}

  /**
   * Returns the lines with one char per byte, so that comments may have any encoding. UTF-16 is
   * converted to UTF-8. A byte order mark is dropped from any line, as files get concatenated.
   */
  public static List<String> read(Path file) throws IOException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(MAX_FILE_BYTES + 1);
    }
    if (bytes.length > MAX_FILE_BYTES) {
      throw new IOException("the file is larger than " + (MAX_FILE_BYTES >> 20) + " MB");
    }
    if (bytes.length > 1 && (bytes[0] == 0 || bytes[1] == 0)) {
      throw new IOException("not UTF-8 text");
    }
    return new String(withoutMarks(bytes), StandardCharsets.ISO_8859_1).lines().toList();
  }

  /** Converts UTF-16 to UTF-8, and drops a byte order mark from the start of any line. */
  public static byte[] withoutMarks(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    if (text.startsWith("\377\376") || text.startsWith("\376\377")) {
      text = encode(new String(bytes, StandardCharsets.UTF_16));
    }
    return BOM.matcher(text).replaceAll("").getBytes(StandardCharsets.ISO_8859_1);
  }

  /** The UTF-8 bytes of the text, one char per byte. */
  public static String encode(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  /** The reverse of {@link #encode}; null if the bytes are not UTF-8. */
  public static @Nullable String decode(String bytes) {
    String text = new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    return encode(text).equals(bytes) ? text : null;
  }

  /** The cause of a failed file operation, in the words of {@code strerror}. */
  public static String reason(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return "No such file or directory";
    }
    return failure instanceof AccessDeniedException
        ? "Permission denied"
        : String.valueOf(failure.getMessage());
  }
}
