package io.engramdb.node.security;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.security.AuditEvent.Kind;
import io.engramdb.node.security.AuditEvent.Origin;
import io.engramdb.node.security.AuditEvent.Outcome;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Writes logins, refusals and administrative commands to the server's log. An event is written at
 * once, and the number of its repeats at the end of the window. Thread-safe; it does no I/O itself.
 */
@NullMarked
public final class AuditTrail {
  static final Duration WINDOW = Duration.ofMinutes(1);
  static final int MAX_STRANGER_EVENTS = 20;
  static final int MAX_USER_EVENTS = 1000;

  /** Outside the program's packages, so that {@code loglevel} does not apply. */
  private static final String LOGGER = "audit";

  private static final String NO_LOGIN = "no-login";

  /** No user has this name, because of its blank. */
  private static final String REDACTED = "(redacted name)";

  private final Predicate<String> isUser;
  private final Predicate<String> isSecret;
  private final BiConsumer<String, Map<String, Object>> output;

  // Each group has its own limit, so that a flood in one hides nothing in another.
  private final Group strangers = new Group(MAX_STRANGER_EVENTS, /* summaryHasAction= */ false);
  private final Group access = new Group(MAX_USER_EVENTS, /* summaryHasAction= */ true);
  private final Group commands = new Group(MAX_USER_EVENTS, /* summaryHasAction= */ true);

  private volatile boolean on;
  private boolean wanted;
  private long windowStartNanos = System.nanoTime();
  private long sequence;

  AuditTrail(Predicate<String> isUser, Predicate<String> isSecret) {
    this(isUser, isSecret, AuditTrail::log);
  }

  AuditTrail(
      Predicate<String> isUser,
      Predicate<String> isSecret,
      BiConsumer<String, Map<String, Object>> output) {
    this.isUser = isUser;
    this.isSecret = isSecret;
    this.output = output;
  }

  private static void log(String message, Map<String, Object> fields) {
    LoggingEventBuilder line = LoggerFactory.getLogger(LOGGER).atInfo();
    for (Map.Entry<String, Object> field : fields.entrySet()) {
      line = line.addKeyValue(field.getKey(), field.getValue());
    }
    line.log(message);
  }

  public boolean isOn() {
    return on;
  }

  /** The trail stops only at the next {@link #poll}, so it has the command that stops it. */
  public synchronized void setEnabled(boolean enabled) {
    wanted = enabled;
    if (enabled && !on) {
      on = true;
      write("started", Map.of());
    }
  }

  /** Ends the window when it is due. Call it several times a second. */
  public synchronized void poll(long nowNanos) {
    if (!on) {
      windowStartNanos = nowNanos;
    } else if (!wanted) {
      stop();
    } else if (nowNanos - windowStartNanos >= WINDOW.toNanos()) {
      windowStartNanos = nowNanos;
      endWindow();
    }
  }

  /** Writes the outstanding counts, and records nothing more. */
  public synchronized void stop() {
    if (on) {
      on = false;
      endWindow();
      write("stopped", Map.of());
    }
  }

  private void endWindow() {
    List.of(commands, access, strangers).forEach(Group::writeRepeats);
  }

  /** A client has proved that it is this user, with that kind of credentials. */
  public void loggedIn(ClientState client, String user, String credentials) {
    login(client, user, credentials, "", "");
  }

  /** The reason is a fixed word such as {@code wrong-password}, without text from the request. */
  public void loginRefused(ClientState client, String user, String credentials, String reason) {
    login(client, user, credentials, "", reason);
  }

  /** The reason is empty for a success. */
  void login(ClientState client, String user, String credentials, String subject, String reason) {
    if (on) {
      Origin origin = Origin.of(shownName(user), client, AclLog.Context.TOP_LEVEL);
      Outcome outcome = reason.isEmpty() ? Outcome.OK : Outcome.REFUSED;
      record(new AuditEvent(Kind.LOGIN, origin, credentials, subject, outcome, reason));
    }
  }

  /** Returns the name that a client has tried, unless that is a password or token. */
  public String shownName(String tried) {
    return isUser.test(tried) || !isSecret.test(tried) ? tried : REDACTED;
  }

  public void connectionRefused(String address, String reason) {
    if (on) {
      record(
          new AuditEvent(
              Kind.CONNECTION, new Origin("", address), "", "", Outcome.REFUSED, reason));
    }
  }

  void refusedWithoutLogin(ClientState client, CommandSpec spec) {
    commandRefused(client, AclLog.Context.TOP_LEVEL, spec, NO_LOGIN);
  }

  /** Keys and channels are not recorded, because their names often contain tokens. */
  void commandRefused(
      ClientState client, AclLog.Context context, @Nullable CommandSpec spec, String reason) {
    if (on) {
      String user = reason.equals(NO_LOGIN) ? "" : Objects.requireNonNullElse(client.user, "");
      Origin origin = Origin.of(user, client, context);
      String action = spec == null ? "" : spec.fullName();
      record(new AuditEvent(Kind.COMMAND, origin, action, "", Outcome.REFUSED, reason));
    }
  }

  public synchronized void record(AuditEvent event) {
    if (!on) {
      return;
    }
    if (event.outcome() != Outcome.REFUSED) {
      (event.kind() == Kind.LOGIN ? access : commands).add(event);
    } else if (event.kind() == Kind.COMMAND && !event.reason().equals(NO_LOGIN)) {
      access.add(event);
    } else {
      strangers.add(event);
    }
  }

  /** A gap in the numbers shows that the log has dropped a line. */
  private void write(String message, Map<String, Object> fields) {
    Map<String, Object> numbered = new LinkedHashMap<>();
    numbered.put("seq", ++sequence);
    numbered.putAll(fields);
    output.accept(message, numbered);
  }

  /**
   * The events of this window. Beyond the limit they are summarized by user, and beyond twice the
   * limit by kind, outcome and reason alone, of which the program has a fixed number.
   */
  private final class Group {
    private final int limit;
    private final boolean summaryHasAction;
    private final Map<AuditEvent, Long> repeats = new LinkedHashMap<>();

    Group(int limit, boolean summaryHasAction) {
      this.limit = limit;
      this.summaryHasAction = summaryHasAction;
    }

    void add(AuditEvent event) {
      AuditEvent shown = event;
      if (!fits(shown, limit)) {
        shown = event.summary(isUser.test(event.origin().user()), summaryHasAction);
      }
      if (!fits(shown, 2 * limit)) {
        shown = event.summary(/* keepsUser= */ false, /* keepsAction= */ false);
      }
      AuditEvent key = shown.withoutPorts();
      long count = repeats.getOrDefault(key, -1L) + 1;
      repeats.put(key, count);
      if (count == 0) {
        write(AuditEvent.word(shown.kind()), shown.fields());
      }
    }

    private boolean fits(AuditEvent event, int maxEvents) {
      return repeats.size() < maxEvents || repeats.containsKey(event.withoutPorts());
    }

    void writeRepeats() {
      repeats.forEach(
          (event, count) -> {
            if (count > 0) {
              Map<String, Object> fields = event.fields();
              fields.put("repeats", count);
              write(AuditEvent.word(event.kind()), fields);
            }
          });
      repeats.clear();
    }
  }
}
