package io.engramdb.it.scenario;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.NullMarked;

/** Numbered strings with random contents that follow from their number. */
@NullMarked
record FlashData(int valueBytes) {
  private static final int PIPELINE = 200;

  static String key(int number) {
    return "k" + number;
  }

  String value(int number) {
    byte[] random = new byte[valueBytes / 4 * 3];
    new SplittableRandom(number).nextBytes(random);
    return new String(Base64.getEncoder().encode(random), US_ASCII);
  }

  int countIn(long bytes) {
    return Math.toIntExact(bytes / valueBytes);
  }

  void write(RespClient client, int from, int to) throws IOException {
    pipeline(client, from, to, i -> List.of("SET", key(i), value(i)), (reply, _) -> reply.orFail());
  }

  /** Writes the first keys as an RDB file without a checksum. */
  void writeRdb(Path file, int count) throws IOException {
    int stringType = 0;
    int longLength = 0x80;
    int endOfFile = 0xFF;
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      out.writeBytes("REDIS0009");
      for (int i = 0; i < count; i++) {
        out.write(stringType);
        for (String text : List.of(key(i), value(i))) {
          out.write(longLength);
          out.writeInt(text.length());
          out.write(text.getBytes(US_ASCII));
        }
      }
      out.write(endOfFile);
      out.writeLong(0);
    }
  }

  void verify(RespClient client, int from, int to) throws IOException {
    pipeline(
        client,
        from,
        to,
        i -> List.of("GET", key(i)),
        (reply, i) -> assertTrue(holds(reply, i), () -> key(i) + " is " + reply));
  }

  boolean holds(Reply reply, int number) {
    return !reply.isNil() && reply.text().equals(value(number));
  }

  static void delete(RespClient client, int from, int to) throws IOException {
    pipeline(
        client,
        from,
        to,
        i -> List.of("DEL", key(i)),
        (reply, _) -> assertEquals(1, reply.number()));
  }

  static void pipeline(
      RespClient client,
      int from,
      int to,
      IntFunction<List<String>> command,
      ObjIntConsumer<Reply> check)
      throws IOException {
    for (int first = from; first < to; first += PIPELINE) {
      int end = Math.min(to, first + PIPELINE);
      for (int i = first; i < end; i++) {
        client.send(command.apply(i).toArray(String[]::new));
      }
      client.flush();
      for (int i = first; i < end; i++) {
        check.accept(client.receive(), i);
      }
    }
  }

  /** Returns a field of {@code INFO}, or an empty string. */
  static String field(RespClient client, String name) throws IOException {
    return client
        .call("INFO")
        .text()
        .lines()
        .filter(line -> line.startsWith(name + ":"))
        .map(line -> line.substring(name.length() + 1))
        .findAny()
        .orElse("");
  }

  static long number(RespClient client, String name) throws IOException {
    return Long.parseLong(field(client, name));
  }
}
