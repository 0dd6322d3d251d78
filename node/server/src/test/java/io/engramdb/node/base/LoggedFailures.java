package io.engramdb.node.base;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/** Collects the exceptions that one class logs. */
@NullMarked
public final class LoggedFailures extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  public final List<Throwable> all = new CopyOnWriteArrayList<>();
  private final Logger logger;

  public LoggedFailures(Class<?> source) {
    logger = (Logger) LoggerFactory.getLogger(source);
    start();
    logger.addAppender(this);
  }

  @Override
  protected void append(ILoggingEvent event) {
    if (event.getThrowableProxy() instanceof ThrowableProxy thrown) {
      all.add(thrown.getThrowable());
    }
  }

  @Override
  public void close() {
    logger.detachAppender(this);
  }
}
