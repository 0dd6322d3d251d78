package io.engramdb.node.replication;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Speaks to a server as any client would, in RESP2: one request and its reply ({@link #call}), or
 * requests ahead of their replies ({@link #send}, {@link #receive}), which one thread may do each.
 */
@NullMarked
public final class RespClient implements AutoCloseable {
  /** A reply that is longer is not one of those that we ask for. */
  private static final int MAX_REPLY_BYTES = 64 << 20;

  /** Elements of an array, at any depth. */
  private static final int MAX_ELEMENTS = 1 << 20;

  private static final int MAX_DEPTH = 8;
  private static final int OUTPUT_BUFFER_BYTES = 1 << 16;

  /** How long an address of a name may stay silent before the next one is tried. */
  private static final int NEXT_ADDRESS_MS = 4000;

  private static final byte[] END = {'\r', '\n'};

  private final Socket socket;
  private final RespInput in;
  private final OutputStream out;

  /** Below TLS; the same as {@link #socket} without. */
  private final Socket plain;

  private int maxReplyBytes = MAX_REPLY_BYTES;
  private int maxElements = MAX_ELEMENTS;

  private RespClient(Socket plain, Socket socket) throws IOException {
    this(plain, socket, socket.getOutputStream());
  }

  /** Writes to the socket through the given stream. */
  public RespClient(Socket plain, Socket socket, OutputStream output) throws IOException {
    this.plain = plain;
    this.socket = socket;
    this.in = new RespInput(socket.getInputStream());
    this.out = new BufferedOutputStream(output, OUTPUT_BUFFER_BYTES);
  }

  /** The server answered with an error. */
  public static final class ErrorReply extends IOException {
    private static final long serialVersionUID = 1L;

    ErrorReply(String message) {
      super(message);
    }

    /** The first word, such as MOVED. */
    public String code() {
      return text().split(" ", 2)[0];
    }

    /** Whether the request may succeed later, or on another node. */
    public boolean isTemporary() {
      return RetryPolicy.isTemporary(text());
    }

    /** The address to which the request is redirected, or null. */
    public @Nullable String target() {
      boolean redirects = code().equals("MOVED") || code().equals("REDIRECT");
      return redirects ? text().substring(text().lastIndexOf(' ') + 1) : null;
    }

    /** Whether the server's release lacks the command. */
    public boolean isUnknownCommand() {
      return text().startsWith("ERR unknown command");
    }

    public boolean isUnknownSubcommand() {
      return text().startsWith("ERR unknown subcommand");
    }

    /** Whether the command becomes available when all members have been upgraded. */
    public boolean needsFeatureVersion() {
      return text().contains(" needs feature version ");
    }

    private String text() {
      return String.valueOf(getMessage());
    }
  }

  /**
   * Connects and logs in.
   *
   * @param timeoutMs how long the server may take to accept, and each reply
   */
  public static RespClient connect(ServerAddress address, int timeoutMs) throws IOException {
    RespClient client = open(address, null, timeoutMs);
    try {
      client.logIn(address);
      return client;
    } catch (IOException e) {
      client.close();
      throw e;
    }
  }

  /** Accepts replies of any size from now on, for a tool that reads users' values. */
  public void allowLargeReplies(int timeoutMs) throws IOException {
    socket.setSoTimeout(timeoutMs);
    maxReplyBytes = Integer.MAX_VALUE - 8;
    maxElements = Integer.MAX_VALUE - 8;
  }

  /** Logs in if the address has a password. */
  public void logIn(ServerAddress address) throws IOException {
    String password = address.password();
    String user = address.user();
    if (password != null && user != null) {
      call("AUTH", user, password);
    } else if (password != null) {
      call("AUTH", password);
    }
  }

  /**
   * Connects without logging in.
   *
   * @param tls replaces the address's authority, for example to present a client certificate
   */
  public static RespClient open(ServerAddress address, @Nullable SSLContext tls, int timeoutMs)
      throws IOException {
    return open(address, List.of(InetAddress.getAllByName(address.host())), tls, timeoutMs);
  }

  /** As above, for a host that the caller has resolved. TLS still verifies the host's name. */
  public static RespClient open(
      ServerAddress address, List<InetAddress> resolved, @Nullable SSLContext tls, int timeoutMs)
      throws IOException {
    Socket plain = connectToAny(address, resolved, timeoutMs);
    try {
      plain.setSoTimeout(timeoutMs);
      plain.setTcpNoDelay(true);
      return new RespClient(plain, address.tls() ? secure(plain, address, tls) : plain);
    } catch (IOException e) {
      plain.close();
      throw e;
    }
  }

  /** Reports the failure of the first address, which is the one that a user expects to work. */
  private static Socket connectToAny(
      ServerAddress address, List<InetAddress> resolved, int timeoutMs) throws IOException {
    Socket plain = new Socket();
    boolean last = resolved.size() == 1;
    try {
      if (address.from() != null) {
        plain.bind(new InetSocketAddress(address.from(), 0));
      }
      plain.connect(
          new InetSocketAddress(resolved.getFirst(), address.port()),
          last ? timeoutMs : Math.min(timeoutMs, NEXT_ADDRESS_MS));
      return plain;
    } catch (IOException e) {
      plain.close();
      if (!last) {
        try {
          return connectToAny(address, resolved.subList(1, resolved.size()), timeoutMs);
        } catch (IOException other) {
          e.addSuppressed(other);
        }
      }
      throw e;
    }
  }

  /** Uses a connected socket, without logging in. */
  public static RespClient over(Socket socket) throws IOException {
    return new RespClient(socket, socket);
  }

  private static Socket secure(Socket plain, ServerAddress address, @Nullable SSLContext given)
      throws IOException {
    Path authority = address.authority();
    try {
      SSLContext context = given;
      if (context == null) {
        context = SSLContext.getInstance("TLS");
        context.init(null, authority == null ? null : trusting(authority), null);
      }
      SSLSocket secured =
          (SSLSocket)
              context.getSocketFactory().createSocket(plain, address.host(), address.port(), true);
      SSLParameters parameters = secured.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      secured.setSSLParameters(parameters);
      secured.startHandshake();
      return secured;
    } catch (GeneralSecurityException e) {
      throw new IOException("TLS with " + authority + ": " + e.getMessage(), e);
    }
  }

  private static TrustManager[] trusting(Path authority)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (var each : CertificateFile.read(authority)) {
      store.setCertificateEntry("authority-" + store.size(), each);
    }
    if (store.size() == 0) {
      throw new IOException(authority + " holds no certificate");
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    return trust.getTrustManagers();
  }

  /**
   * Sends one command and gives the text of the reply; null for a nil.
   *
   * @throws ErrorReply if the server refuses
   */
  public @Nullable String call(String... words) throws IOException {
    return switch (ask(words)) {
      case null -> null;
      case byte[] bytes -> new String(bytes, StandardCharsets.UTF_8);
      case List<?> list ->
          throw new IOException("unexpected reply of " + list.size() + " elements");
      case Object other -> other.toString();
    };
  }

  /**
   * Sends one command and gives the reply as {@link #receive} does.
   *
   * @throws ErrorReply if the server refuses
   */
  public @Nullable Object ask(String... words) throws IOException {
    byte[][] bytes = new byte[words.length][];
    for (int i = 0; i < words.length; i++) {
      bytes[i] = words[i].getBytes(StandardCharsets.UTF_8);
    }
    send(bytes);
    flush();
    Object reply = receive();
    if (reply instanceof ErrorReply error) {
      throw error;
    }
    return reply;
  }

  /** Sends one command whose reply is a binary string. */
  public byte[] askBytes(String... words) throws IOException {
    if (ask(words) instanceof byte[] bytes) {
      return bytes;
    }
    throw new IOException("unexpected reply to " + words[0]);
  }

  /** Buffers a request. */
  public void send(byte[]... words) throws IOException {
    out.write(ascii("*" + words.length + "\r\n"));
    for (byte[] word : words) {
      out.write(ascii("$" + word.length + "\r\n"));
      out.write(word);
      out.write(END);
    }
  }

  /** Sends what is buffered. */
  public void flush() throws IOException {
    out.flush();
  }

  /** Waits for the first byte of what comes next; false if there is none within that time. */
  public boolean awaitInput(int waitMs) throws IOException {
    if (in.hasBuffered()) {
      return true;
    }
    int usual = socket.getSoTimeout();
    socket.setSoTimeout(waitMs);
    try {
      if (!in.fill()) {
        throw new IOException("the connection was closed");
      }
      return true;
    } catch (SocketTimeoutException e) {
      return false;
    } finally {
      if (!socket.isClosed()) {
        socket.setSoTimeout(usual);
      }
    }
  }

  /** What the server sends, for those who read it themselves. */
  public RespInput input() {
    return in;
  }

  /**
   * The next reply: a String for a simple one, a Long, an array of bytes, a List, an {@link
   * ErrorReply} (which is not thrown), or null.
   */
  public @Nullable Object receive() throws IOException {
    return receive(0);
  }

  /** Stands for a string that was too long to keep. */
  public record Skipped(long bytes) {}

  /** As {@link #receive()}, but skips a reply that is a longer string. */
  public @Nullable Object receiveUpTo(int maxBytes) throws IOException {
    String line = in.line();
    long bytes = line.startsWith("$") ? number(line.substring(1), Long.MAX_VALUE) : 0;
    if (bytes <= maxBytes) {
      return parse(line, 0);
    }
    in.skipNBytes(bytes + END.length);
    return new Skipped(bytes);
  }

  private @Nullable Object receive(int depth) throws IOException {
    return parse(in.line(), depth);
  }

  private @Nullable Object parse(String line, int depth) throws IOException {
    if (line.isEmpty()) {
      throw new IOException("malformed reply");
    }
    String rest = line.substring(1);
    return switch (line.charAt(0)) {
      case '+' -> rest;
      case '-' -> new ErrorReply(rest);
      case ':' -> number(rest, Long.MAX_VALUE);
      case '$' -> {
        int length = (int) number(rest, maxReplyBytes);
        yield length < 0 ? null : in.bulk(length);
      }
      case '*' -> {
        int count = (int) number(rest, depth < MAX_DEPTH ? maxElements : 0);
        yield count < 0 ? null : elements(count, depth);
      }
      default -> throw new IOException("unexpected reply '" + line + "'");
    };
  }

  private List<@Nullable Object> elements(int count, int depth) throws IOException {
    List<@Nullable Object> elements = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      elements.add(receive(depth + 1));
    }
    return elements;
  }

  /** Returns the fields of an INFO reply. */
  public static Map<String, String> infoFields(@Nullable String info) {
    Map<String, String> fields = new HashMap<>();
    if (info != null) {
      for (String line : info.split("\r?\n")) {
        int colon = line.indexOf(':');
        if (colon > 0 && line.charAt(0) != '#') {
          fields.put(line.substring(0, colon), line.substring(colon + 1));
        }
      }
    }
    return fields;
  }

  /** A number in a line; a larger one than that is refused. */
  public static long number(String digits, long greatest) throws IOException {
    long number;
    try {
      number = Long.parseLong(digits);
    } catch (NumberFormatException e) {
      throw new RespInput.MalformedException("malformed reply: '" + digits + "' is no number");
    }
    if (number > greatest) {
      throw new RespInput.MalformedException("a reply of " + number + " bytes or elements");
    }
    return number;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public void close() {
    try {
      // First, because that of TLS waits for whoever is blocked in writing.
      plain.close();
      socket.close();
    } catch (IOException e) {
      // The question was answered; a socket that fails to close is closed by the end of the
      // process.
    }
  }
}
