package io.engramdb.node.base;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Objects;
import java.util.zip.ZipFile;
import org.jspecify.annotations.NullMarked;

/**
 * Identifies the code of this process. Servers load this class at their start, because an upgrade
 * replaces the jars while they run.
 */
@NullMarked
public final class BuildInfo {
  /** The newest feature version that this build supports. */
  public static final long FEATURE_VERSION = FeatureVersion.LATEST.number();

  private static final String UNKNOWN = "0";
  private static final String ID = digest();

  private BuildInfo() {}

  /** Returns a digest of the contents of Engram's jars, or "0" when not running from them. */
  public static String id() {
    return ID;
  }

  public static String version() {
    return Objects.requireNonNullElse(
        BuildInfo.class.getPackage().getImplementationVersion(), "development");
  }

  private static String digest() {
    try {
      return idOf(Installation.nodeJar());
    } catch (IOException notPackaged) {
      return UNKNOWN;
    }
  }

  /** Returns the id that a process would have if it started from this jar now. */
  public static String idOf(Path node) throws IOException {
    long sum = digest(node);
    try (DirectoryStream<Path> modules =
        Files.newDirectoryStream(node.resolveSibling("lib"), "{node,txlog,snapshot}-*.jar")) {
      for (Path module : modules) {
        sum += digest(module);
      }
    }
    return HexFormat.of().toHexDigits(sum);
  }

  /** Reads only the jar's directory, and ignores the order and times of its entries. */
  private static long digest(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream()
          .mapToLong(entry -> entry.getCrc() * (entry.getName().hashCode() | 1))
          .sum();
    }
  }
}
