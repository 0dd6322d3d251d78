package io.engramdb.node.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Speaks version 1 of the link protocol from its description, without the product's classes. */
@NullMarked
final class RawLink implements AutoCloseable {
  final String secret;

  /** The payload of the last frame of each type. */
  final Map<Character, String> last = new HashMap<>();

  private final TestNode node;
  private final Socket socket;
  private final DataInputStream in;

  RawLink(TestNode node, String secret) throws IOException {
    this.node = node;
    this.secret = secret;
    socket = new Socket(InetAddress.getLoopbackAddress(), node.port);
    socket.setSoTimeout(20_000);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
  }

  /** Returns 'A' if the session is open. */
  char open(String user, String ticket, String password) throws IOException {
    String nodeId = String.format(Locale.ROOT, "%040d", node.port);
    control("OPEN", "1", nodeId, secret, user, ticket, password);
    return await("AUNK");
  }

  void control(String... words) throws IOException {
    send(Stream.concat(Stream.of("engram-relay-1"), Stream.of(words)).toArray(String[]::new));
  }

  void send(String... words) throws IOException {
    socket.getOutputStream().write(Pipelines.request(words).getBytes(ISO_8859_1));
  }

  /** Returns the reply, or "ended" if the link ends first. */
  String ask(String command) throws IOException {
    try {
      send(command.split(" ", -1));
    } catch (SocketException reset) {
      return "ended";
    }
    return reply();
  }

  String reply() throws IOException {
    return await("RNK") == 'R' ? payload('R').replace("\r\n", "|") : "ended";
  }

  /** Reads up to a frame of one of the types. Returns '-' for an error line, and '.' at the end. */
  char await(String types) throws IOException {
    try {
      while (true) {
        char type = (char) in.readUnsignedByte();
        if (type == '-') {
          last.put(type, new BufferedReader(new InputStreamReader(in, ISO_8859_1)).readLine());
          return type;
        }
        last.put(type, new String(in.readNBytes(in.readInt()), ISO_8859_1));
        if (types.indexOf(type) >= 0) {
          return type;
        }
      }
    } catch (EOFException | SocketException closed) {
      return '.';
    }
  }

  String payload(char type) {
    return requireNonNull(last.get(type));
  }

  String clientId() {
    return unpack(payload('L')).getFirst();
  }

  String ticket() {
    return unpack(payload('L')).get(2);
  }

  /** The settings from the handshake, with one field replaced. */
  String settingsWith(int field, String value) {
    List<String> words = unpack(payload('A'));
    words.set(field, value);
    return pack(words.toArray(String[]::new));
  }

  static String pack(String... words) {
    StringBuilder packed = new StringBuilder();
    for (String word : words) {
      byte[] length = ByteBuffer.allocate(Integer.BYTES).putInt(word.length()).array();
      packed.append(new String(length, ISO_8859_1)).append(word);
    }
    return packed.toString();
  }

  static List<String> unpack(String payload) {
    List<String> words = new ArrayList<>();
    ByteBuffer bytes = ByteBuffer.wrap(payload.getBytes(ISO_8859_1));
    while (bytes.hasRemaining()) {
      byte[] word = new byte[bytes.getInt()];
      bytes.get(word);
      words.add(new String(word, ISO_8859_1));
    }
    return words;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
