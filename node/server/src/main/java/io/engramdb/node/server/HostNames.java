package io.engramdb.node.server;

import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.snapshot.time.RunningClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares a process for host names that appear late and whose addresses change. */
@NullMarked
public final class HostNames {
  private static final String CACHE_SECONDS = "1";
  private static final long RETRY_MS = 100;

  private HostNames() {}

  /**
   * Shortens the DNS cache of the JVM, which keeps answers for 30 s and failures for 10 s. The JVM
   * reads these settings once, so this must run before the first lookup.
   */
  public static void shortenCache() {
    for (String setting : new String[] {"ttl", "negative.ttl"}) {
      Security.setProperty(
          "networkaddress.cache." + setting,
          System.getProperty("sun.net.inetaddr." + setting, CACHE_SECONDS));
    }
  }

  /** Waits until those names of this member resolve that it has to listen on. */
  static void awaitOwn(Configuration configuration) throws IOException {
    long limitMs = configuration.number("host-name-wait-ms");
    for (MemberSetting member : configuration.members()) {
      if (member.name().equals(configuration.text("node-name"))) {
        await(member.log().host(), limitMs);
        MemberSetting.HostPort client = member.client();
        if (client != null
            && (configuration.words("bind").contains(client.host())
                || configuration.text("metrics-bind").equals(client.host()))) {
          await(client.host(), limitMs);
        }
      }
    }
  }

  private static void await(String host, long limitMs) throws IOException {
    long startNs = RunningClock.nanoTime();
    for (boolean first = true; !resolves(host); first = false) {
      if (RunningClock.nanoTime() - startNs >= TimeUnit.MILLISECONDS.toNanos(limitMs)) {
        throw new UnknownHostException(
            String.format(
                Locale.ROOT,
                "this member's host name %s did not resolve within %d ms (host-name-wait-ms)",
                host,
                limitMs));
      }
      if (first) {
        // Not a static field: shortenCache() must not initialize logging.
        Logger log = LoggerFactory.getLogger(HostNames.class);
        log.warn("Waiting up to {} ms for this member's host name {} to resolve", limitMs, host);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
    }
  }

  private static boolean resolves(String host) {
    try {
      return InetAddress.getAllByName(host).length > 0;
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
