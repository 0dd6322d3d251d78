package io.engramdb.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes lines of text or JSON in UTF-8, whatever the locale, and reports write errors, which
 * {@code System.out} hides.
 */
@NullMarked
final class LineOutput {
  private static final int BUFFER_BYTES = 1 << 16;

  private final OutputStream out;
  private final JsonGenerator json;

  /** JSON text that is inserted as it is. */
  record RawJson(String text) {}

  /** The reader of the output has exited, as {@code head} does. */
  static final class ClosedException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  LineOutput(OutputStream target) throws IOException {
    out = new BufferedOutputStream(target, BUFFER_BYTES);
    json =
        new JsonFactory()
            .disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM)
            .createGenerator(out)
            .setRootValueSeparator(null);
  }

  static LineOutput standard() throws IOException {
    return new LineOutput(
        new FileOutputStream(FileDescriptor.out) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
              super.write(bytes, offset, length);
            } catch (IOException e) {
              throw isPipe()
                  ? new ClosedException()
                  : new IOException("cannot write the output: " + e.getMessage(), e);
            }
          }
        });
  }

  private static boolean isPipe() {
    try {
      String target = Files.readSymbolicLink(Path.of("/proc/self/fd/1")).toString();
      return target.startsWith("pipe:") || target.startsWith("socket:");
    } catch (IOException unknown) {
      return false;
    }
  }

  /** Makes flushed output durable if it goes to a file. */
  static void syncStandard() throws IOException {
    if (Files.isRegularFile(Path.of("/dev/stdout"))) {
      FileDescriptor.out.sync();
    }
  }

  void text(String line) throws IOException {
    out.write(line.getBytes(UTF_8));
    out.write('\n');
  }

  /** Writes maps, lists and scalars. Bytes become text, or else {@code {"base64":…}}. */
  void json(Map<String, ? extends @Nullable Object> object) throws IOException {
    write(object);
    json.flush();
    out.write('\n');
  }

  private void write(@Nullable Object value) throws IOException {
    switch (value) {
      case null -> json.writeNull();
      case byte[] bytes -> write(BinaryText.textOrBase64(bytes));
      case Boolean truth -> json.writeBoolean(truth);
      case Double number -> json.writeNumber(number);
      case Number number -> json.writeNumber(number.longValue());
      case RawJson raw -> json.writeRawValue(raw.text());
      case List<?> list -> {
        json.writeStartArray();
        for (Object each : list) {
          write(each);
        }
        json.writeEndArray();
      }
      case Map<?, ?> map -> {
        json.writeStartObject();
        for (Map.Entry<?, ?> field : map.entrySet()) {
          json.writeFieldName(String.valueOf(field.getKey()));
          write(field.getValue());
        }
        json.writeEndObject();
      }
      default -> json.writeString(value.toString());
    }
  }

  void flush() throws IOException {
    out.flush();
  }
}
