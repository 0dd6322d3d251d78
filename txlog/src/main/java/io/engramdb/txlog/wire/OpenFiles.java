package io.engramdb.txlog.wire;

import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.channel.Channel;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Divides the process's file descriptors, so that connections never take those that the log needs.
 * The highest numbers are a <em>reserve</em>, which only bounded uses may enter.
 */
@NullMarked
public final class OpenFiles {
  /** What a node without clients has open: jars, event loops and the connections of members. */
  private static final int BASE = 160;

  private static final int LIMIT = readLimit();
  private static final int RESERVE = Math.min(LIMIT / 2, Math.max(256, LIMIT / 8));

  private OpenFiles() {}

  public static int limit() {
    return LIMIT;
  }

  /** How many clients fit below the reserve. */
  public static int clientLimit() {
    return Math.max(LIMIT / 16, LIMIT - RESERVE - BASE);
  }

  /** A fraction of the reserve, as the bound of one of its uses. */
  public static int shareOfReserve(int divisor) {
    return RESERVE / divisor;
  }

  /**
   * Whether a new socket has entered the reserve. The kernel assigns the lowest free number, so
   * this accounts for all members and files of the process without counting them.
   */
  public static boolean isInReserve(Channel channel) {
    return channel instanceof UnixChannel unix && unix.fd().intValue() >= LIMIT - RESERVE;
  }

  /** Linux shows it in a file, which spares a start the loading of JMX. */
  private static int readLimit() {
    try {
      Matcher line =
          Pattern.compile("Max open files +(\\d{1,9}) ")
              .matcher(Files.readString(Path.of("/proc/self/limits")));
      return line.find() ? Integer.parseInt(line.group(1)) : Integer.MAX_VALUE;
    } catch (IOException otherSystem) {
      return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
              && unix.getMaxFileDescriptorCount() > 0
          ? Math.clamp(unix.getMaxFileDescriptorCount(), 1, Integer.MAX_VALUE)
          : Integer.MAX_VALUE;
    }
  }
}
