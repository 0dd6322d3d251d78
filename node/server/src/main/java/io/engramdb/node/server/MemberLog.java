package io.engramdb.node.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.engramdb.node.config.Configuration;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.Marker;

/**
 * The name, {@code loglevel} and {@code logfile} of a member in a shared process. Threads inherit
 * them from the thread that creates them, which covers the threads of Ratis and Netty too.
 */
final class MemberLog {

  private static final InheritableThreadLocal<@Nullable MemberLog> CURRENT =
      new InheritableThreadLocal<>();

  private volatile String name;
  private volatile String file = "";
  private volatile Level level = Level.INFO;

  /** The name applies until the configuration provides one. */
  MemberLog(String name) {
    this.name = name;
  }

  /** Makes this process log by member. */
  static void install() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.addTurboFilter(new MemberFilter());
      LogOutput.byMember(context);
    }
  }

  void startThread(String threadName, Runnable task) {
    Thread.ofPlatform()
        .name(threadName)
        .start(
            () -> {
              CURRENT.set(this);
              task.run();
            });
  }

  void follow(Configuration configuration) throws IOException {
    if (!configuration.text("node-name").isEmpty()) {
      name = configuration.text("node-name");
    }
    configuration.followText("loglevel", word -> level = LogLevel.of(word));
    LogFormat.follow(configuration);
    String configured = configuration.text("logfile");
    if (!configured.isEmpty()) {
      LogOutput.checkWritable(Path.of(configured));
      file = configured;
    }
  }

  /**
   * Runs on the logging thread before each message, so it can fill the MDC, which is not inherited.
   */
  private static final class MemberFilter extends TurboFilter {
    @Override
    public FilterReply decide(
        Marker marker,
        Logger logger,
        Level level,
        String format,
        Object[] arguments,
        Throwable cause) {
      MemberLog member = CURRENT.get();
      if (member == null) {
        return FilterReply.NEUTRAL;
      }
      boolean ours = logger.getName().startsWith(LogLevel.PROGRAM);
      if (!level.isGreaterOrEqual(ours ? member.level : logger.getEffectiveLevel())) {
        return FilterReply.DENY;
      }
      MDC.put(LogOutput.MEMBER_KEY, member.name);
      MDC.put(LogOutput.FILE_KEY, member.file);
      return FilterReply.ACCEPT;
    }
  }
}
