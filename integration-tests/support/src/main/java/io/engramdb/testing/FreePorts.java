package io.engramdb.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/** Finds runs of ports that nobody listens on. */
public final class FreePorts {
  /** Below the kernel's range for outgoing connections, with room for ports derived by +10000. */
  private static final int LOWEST = 11_000;

  private static final int HIGHEST = 21_000;
  private static final int ATTEMPTS = 500;

  /** Leaves room for a cluster that grows beyond the ports that it asked for. */
  private static final int GAP = 50;

  private FreePorts() {}

  /** The first of {@code count} neighbouring free ports on 127.0.0.1. */
  public static int consecutive(int count) {
    return find(count, count + GAP);
  }

  /** A port for a server that needs no neighbouring one. */
  public static int one() {
    return find(1, 1);
  }

  private static int find(int count, int reserved) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      int first = PortCursor.advance(reserved, LOWEST, HIGHEST);
      if (allFree(first, count) && allFree(first + 10_000, count)) {
        return first;
      }
    }
    throw new AssertionError("no " + count + " neighbouring free ports found");
  }

  private static boolean allFree(int first, int count) {
    for (int port = first; port < first + count; port++) {
      if (!isFree(port)) {
        return false;
      }
    }
    return true;
  }

  /** True if a server could listen there now. */
  public static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException taken) {
      return false;
    }
  }
}
