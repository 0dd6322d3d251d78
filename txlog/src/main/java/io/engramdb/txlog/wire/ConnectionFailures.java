package io.engramdb.txlog.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Describes why a connection between members failed. */
final class ConnectionFailures {
  private static final int MAX_CAUSES = 8;

  /** What the JDK reports when a TLS 1.3 client closes before it has the server's first reply. */
  private static final String ABANDONED_HANDSHAKE = "Unexpected plaintext alert";

  private ConnectionFailures() {}

  /** Joins the messages of all causes. The outer ones often say only "Unexpected exception". */
  static String describe(Throwable failure) {
    List<String> messages = new ArrayList<>();
    Throwable each = failure;
    for (int i = 0; each != null && i < MAX_CAUSES; i++, each = each.getCause()) {
      String message = Objects.requireNonNullElse(each.getMessage(), each.toString());
      if (message.startsWith(ABANDONED_HANDSHAKE)) {
        return "the peer gave up during the TLS handshake (" + message + ")";
      }
      boolean onlyWraps = each.getCause() != null && message.equals(each.getCause().toString());
      if (!onlyWraps && messages.stream().noneMatch(outer -> outer.contains(message))) {
        messages.add(message);
      }
    }
    return String.join(": ", messages);
  }
}
