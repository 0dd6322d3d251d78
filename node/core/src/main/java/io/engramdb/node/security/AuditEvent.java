package io.engramdb.node.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.command.ClientState;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * One line of the {@link AuditTrail}. Texts have one character per byte, and are empty if they do
 * not apply.
 *
 * @param action the command, the admin API's method, or the kind of credentials
 * @param subject the names of the users, parameters or the like that a command changes
 * @param reason a word of the program or an error code, never text from a request
 */
@NullMarked
public record AuditEvent(
    Kind kind, Origin origin, String action, String subject, Outcome outcome, String reason) {

  static final int MAX_TEXT_BYTES = 128;

  /** What a client has attempted. */
  public enum Kind {
    CONNECTION,
    LOGIN,
    COMMAND,
    ADMIN_CALL
  }

  /** How the attempt has ended. */
  public enum Outcome {
    OK,
    /** The client lacks a login or a permission. */
    REFUSED,
    FAILED,
    /** Another event follows with the result. */
    PENDING
  }

  /**
   * Who has attempted it.
   *
   * @param forwardedFor the address that {@code engram endpoint} states for its client
   */
  public record Origin(String user, String client, String forwardedFor, AclLog.Context context) {
    public Origin {
      user = shortened(user);
      forwardedFor = shortened(forwardedFor);
    }

    /** A client without a session. */
    public Origin(String user, String client) {
      this(user, client, "", AclLog.Context.TOP_LEVEL);
    }

    public static Origin of(String user, ClientState client, AclLog.Context context) {
      return new Origin(user, client.address, client.forwardedFor, context);
    }
  }

  public AuditEvent {
    subject = shortened(subject);
  }

  private static String shortened(String text) {
    return text.length() <= MAX_TEXT_BYTES ? text : text.substring(0, MAX_TEXT_BYTES - 3) + "...";
  }

  public AuditEvent withOutcome(Outcome newOutcome, String newReason) {
    return new AuditEvent(kind, origin, action, subject, newOutcome, newReason);
  }

  /** Equal for repeats, which may come over different connections. */
  AuditEvent withoutPorts() {
    Origin hosts =
        new Origin(origin.user, host(origin.client), host(origin.forwardedFor), origin.context);
    return new AuditEvent(kind, hosts, action, subject, outcome, reason);
  }

  /** Leaves out addresses and subject, of which there can be any number. */
  AuditEvent summary(boolean keepsUser, boolean keepsAction) {
    Origin user = new Origin(keepsUser ? origin.user : "", "");
    return new AuditEvent(kind, user, keepsAction ? action : "", "", outcome, reason);
  }

  /** The admin API has addresses without a port, and thus IPv6 without brackets. */
  private static String host(String address) {
    int colon = address.lastIndexOf(':');
    boolean hasPort = colon > 0 && (address.startsWith("[") || address.indexOf(':') == colon);
    return hasPort ? address.substring(0, colon) : address;
  }

  Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    put(fields, "outcome", word(outcome));
    put(fields, "reason", reason);
    put(fields, "user", origin.user);
    put(fields, "client", origin.client);
    put(fields, "forwarded_for", origin.forwardedFor);
    put(fields, "action", action);
    put(fields, "subject", subject);
    if (origin.context != AclLog.Context.TOP_LEVEL) {
      put(fields, "context", origin.context.wireName());
    }
    return fields;
  }

  private static void put(Map<String, Object> fields, String name, String bytes) {
    if (!bytes.isEmpty()) {
      fields.put(name, new String(bytes.getBytes(ISO_8859_1), UTF_8));
    }
  }

  /** Spells a constant as the trail does. */
  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
