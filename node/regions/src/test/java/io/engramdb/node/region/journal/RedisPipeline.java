package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Sends requests to a Redis as one transaction, so that none blocks and no time passes. */
@NullMarked
final class RedisPipeline implements AutoCloseable {
  private final Socket socket;
  private final InputStream in;

  RedisPipeline(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(60_000);
    in = new BufferedInputStream(socket.getInputStream());
  }

  /** Returns the content of each string reply, and the first line of any other. */
  List<String> run(List<List<String>> requests) throws IOException {
    StringBuilder out = new StringBuilder("MULTI\r\n");
    for (List<String> request : requests) {
      out.append('*').append(request.size()).append("\r\n");
      for (String word : request) {
        out.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
      }
    }
    socket.getOutputStream().write(out.append("EXEC\r\n").toString().getBytes(ISO_8859_1));
    // The replies to MULTI and to each queued request, and the header of the results.
    for (int i = 0; i < requests.size() + 2; i++) {
      String line = line();
      if (line.startsWith("-")) {
        throw new IOException(line);
      }
    }
    List<String> replies = new ArrayList<>();
    while (replies.size() < requests.size()) {
      replies.add(reply());
    }
    return replies;
  }

  private String reply() throws IOException {
    String line = line();
    boolean isString = line.startsWith("$");
    int length = isString || line.startsWith("*") ? Integer.parseInt(line.substring(1)) : -1;
    if (isString && length >= 0) {
      return new String(in.readNBytes(length + 2), 0, length, ISO_8859_1);
    }
    for (int i = 0; i < length; i++) {
      reply();
    }
    return line;
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      }
      line.append((char) next);
    }
    return line.substring(0, line.length() - 1);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
