package io.engramdb.node.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class FrameReaderTest {
  private static final class Transcript implements FrameReader.Handler {
    private final StringBuilder text = new StringBuilder();

    @Override
    public void outputBegins(Frame type, int totalBytes) {
      text.append(type).append(totalBytes);
    }

    @Override
    public void output(byte[] bytes, int offset, int length, boolean last) {
      text.append(new String(bytes, offset, length, ISO_8859_1)).append(last ? ";" : "");
    }

    @Override
    public void signal(Frame type, byte[] payload) {
      text.append(type).append(Replies.text(payload)).append(';');
    }

    @Override
    public void closed(String reason) {
      text.append(reason);
    }
  }

  @Test
  void theSizeOfReadsDoesNotMatter() {
    String message = "x".repeat(400);
    byte[] stream =
        Words.of(
            Stream.of(
                    Frame.REPLY.encode(),
                    Frame.SETTINGS.encode(Words.of("abc")),
                    Frame.PUSH.encode(Words.of(message)),
                    Frame.HEARTBEAT.encode())
                .map(Replies::text)
                .collect(Collectors.joining()));
    for (int size = 1; size <= stream.length; size++) {
      Transcript transcript = new Transcript();
      FrameReader reader = new FrameReader(transcript);
      for (int at = 0; at < stream.length; at += size) {
        reader.read(stream, at, Math.min(size, stream.length - at));
      }
      assertEquals(
          "REPLY0;SETTINGSabc;PUSH400" + message + ";HEARTBEAT;", transcript.text.toString());
    }
  }
}
