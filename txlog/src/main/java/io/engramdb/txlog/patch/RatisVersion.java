package io.engramdb.txlog.patch;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Properties;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses any Ratis release but the one this module was verified against. The patches and the
 * durability guards rely on internal behavior that another release can change without any error.
 */
@NullMarked
public final class RatisVersion {
  private static final String SUPPORTED = "3.3.1";

  private RatisVersion() {}

  /** Throws unless the Ratis jars on the class path have the supported version. */
  public static void check() throws IOException {
    check(RaftServer.class.getClassLoader());
  }

  static void check(ClassLoader loader) throws IOException {
    for (String artifact : List.of("ratis-server", "ratis-server-api", "ratis-common")) {
      Properties build = new Properties();
      try (InputStream in =
          loader.getResourceAsStream(
              "META-INF/maven/org.apache.ratis/" + artifact + "/pom.properties")) {
        if (in != null) {
          build.load(in);
        }
      }
      String version = build.getProperty("version", "an unknown version");
      if (!version.equals(SUPPORTED)) {
        throw new IOException(
            "this build needs "
                + artifact
                + " "
                + SUPPORTED
                + ", but the class path has "
                + version);
      }
    }
  }
}
