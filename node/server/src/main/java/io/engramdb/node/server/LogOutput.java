package io.engramdb.node.server;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.engramdb.node.config.Configuration;
import io.engramdb.snapshot.objects.StoreWarnings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.LoggerFactory;

/**
 * Where the program's messages go. Logback finds this class as a service; a file named by the
 * system property {@code logback.configurationFile} takes its place. In Java rather than in a file
 * of XML because reading one is a sixth of what a server does at its start.
 *
 * <p>Servers write to the standard output, unless {@code logfile} names a file. The command line
 * (property {@code engram.tool}) says what it has to say itself, so only errors of libraries and
 * warnings about stores appear, on the standard error.
 */
public final class LogOutput extends ContextAwareBase implements Configurator {
  /** Events that may wait for the console: from 80 percent on, those below WARN are dropped. */
  private static final int QUEUE_EVENTS = 8192;

  private static final int MAX_FLUSH_MS = 1000;
  private static final String QUEUE = "queue";

  private static final String PATTERN =
      "%d{\"yyyy-MM-dd'T'HH:mm:ss.SSSXXX\"} %-5level [%thread] %logger{0} - %msg%n%xEx{12}";

  /** MDC key of the member that logs, in a shared process. */
  static final String MEMBER_KEY = "member";

  /** MDC key of that member's log file. */
  static final String FILE_KEY = "logfile";

  private static final String MEMBER_PATTERN =
      PATTERN.replace("[%thread]", "[%X{" + MEMBER_KEY + ":-host}] [%thread]");

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    if (System.getProperty("logback.configurationFile") != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    if (Boolean.getBoolean("engram.tool")) {
      tool(context);
    } else {
      server(context);
    }
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  private static void tool(LoggerContext context) {
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.ERROR);
    context.getLogger(StoreWarnings.class).setLevel(Level.WARN);
    root.addAppender(console(context, "System.err", "%-5level %logger{0} - %msg%n"));
  }

  /**
   * Does what the configuration of a server says about its messages.
   *
   * @throws IOException if the log file can't be written
   */
  static void follow(Configuration configuration) throws IOException {
    LogLevel.follow(configuration);
    LogFormat.follow(configuration);
    if (configuration.flag("daemonize")) {
      // Before messages go to a file: whoever waits for the prompt has to see it.
      LoggerFactory.getLogger(LogOutput.class)
          .warn("The server stays in the foreground: 'daemonize yes' has no effect");
    }
    String file = configuration.text("logfile");
    if (!file.isEmpty()) {
      toFile(Path.of(file));
    }
  }

  /**
   * Sends what a server says from now on into a file.
   *
   * @throws IOException if it can't be written
   */
  static void toFile(Path file) throws IOException {
    checkWritable(file);
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      redirect(context, new FileLines(context, file));
    }
  }

  static void checkWritable(Path file) throws IOException {
    try {
      appendTo(file, new byte[0]);
    } catch (IOException failed) {
      throw new IOException("Can't open the log file: " + failed, failed);
    }
  }

  private static void appendTo(Path file, byte[] bytes) throws IOException {
    Files.write(file, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  /** Names the member in each message and sends it to that member's log file. */
  static void byMember(LoggerContext context) {
    if (context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender(QUEUE) != null) {
      redirect(context, new MemberLines(context));
    }
  }

  private static void redirect(LoggerContext context, Appender<ILoggingEvent> target) {
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    Appender<ILoggingEvent> before = root.getAppender(QUEUE);
    root.addAppender(queue(context, target));
    if (before != null) {
      root.detachAppender(before);
      before.stop();
    }
  }

  /** Errors also go to the console, because they may explain why the whole process ended. */
  private static final class MemberLines extends AppenderBase<ILoggingEvent> {
    private final ConsoleAppender<ILoggingEvent> console;

    MemberLines(LoggerContext context) {
      console = console(context, "System.out", MEMBER_PATTERN);
      setContext(context);
      setName("members");
      start();
    }

    @Override
    protected void append(ILoggingEvent event) {
      String file = event.getMDCPropertyMap().getOrDefault(FILE_KEY, "");
      if (file.isEmpty() || !write(Path.of(file), event) || event.getLevel().equals(Level.ERROR)) {
        console.doAppend(event);
      }
    }

    private boolean write(Path file, ILoggingEvent event) {
      try {
        appendTo(file, console.getEncoder().encode(event));
        return true;
      } catch (IOException lostDirectory) {
        return false;
      }
    }
  }

  /** Opens the file for each message, as Redis does: whoever rotates it need not tell anybody. */
  private static final class FileLines extends AppenderBase<ILoggingEvent> {
    private final Encoder<ILoggingEvent> encoder;
    private final Path file;

    FileLines(LoggerContext context, Path file) {
      this.encoder = encoder(context, PATTERN);
      this.file = file;
      setContext(context);
      setName("file");
      start();
    }

    @Override
    protected void append(ILoggingEvent event) {
      try {
        appendTo(file, encoder.encode(event));
      } catch (IOException failed) {
        addError("a message is lost", failed);
      }
    }
  }

  private static AsyncAppender queue(LoggerContext context, Appender<ILoggingEvent> target) {
    // No thread of a shard ever waits for a disk or a terminal.
    AsyncAppender queue = new AsyncAppender();
    queue.setContext(context);
    queue.setName(QUEUE);
    queue.setQueueSize(QUEUE_EVENTS);
    queue.setNeverBlock(true);
    queue.setIncludeCallerData(false);
    queue.setMaxFlushTime(MAX_FLUSH_MS);
    queue.addAppender(target);
    queue.start();
    return queue;
  }

  private static void server(LoggerContext context) {
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.INFO);
    root.addAppender(queue(context, console(context, "System.out", PATTERN)));
    context.getLogger("io.netty").setLevel(Level.WARN);
    context.getLogger("org.apache.ratis").setLevel(Level.WARN);
  }

  private static ConsoleAppender<ILoggingEvent> console(
      LoggerContext context, String target, String pattern) {
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setContext(context);
    console.setName("console");
    console.setTarget(target);
    console.setEncoder(encoder(context, pattern));
    console.start();
    return console;
  }

  private static Encoder<ILoggingEvent> encoder(LoggerContext context, String pattern) {
    PatternLayoutEncoder encoder = new RedactingEncoder();
    encoder.setContext(context);
    encoder.setPattern(pattern);
    encoder.start();
    return encoder;
  }
}
