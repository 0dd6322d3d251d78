package io.engramdb.distribution;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.commons.io.file.PathUtils;

/** Links a Java runtime from the JDK that runs this process, and keeps it for later runs. */
final class JavaRuntime {
  private static final Path JDK = Path.of(System.getProperty("java.home"));
  private static final String TRUST_STORE = "lib/security/cacerts";
  private static final List<String> JLINK =
      List.of(
          JDK.resolve("bin/jlink").toString(),
          "--add-modules=java.se,jdk.httpserver,jdk.incubator.vector,jdk.jcmd,jdk.jfr,"
              + "jdk.management,jdk.management.agent,jdk.naming.dns,jdk.net,jdk.security.auth,"
              + "jdk.unsupported,jdk.zipfs",
          // Libraries use java.beans. The native code of its module would need X11 and ALSA.
          "--exclude-files=/java.desktop/lib/**",
          "--no-header-files",
          "--no-man-pages");

  /** Sources, class archives, and the native code of the desktop module. */
  private static final Pattern UNUSED =
      Pattern.compile(
          ".*\\.(zip|sym|jsa|ttf)|lib(j?awt|font|freetype|javajpeg|jsound|lcms|mlib|splash).*");

  private JavaRuntime() {}

  static void copyTo(Path target, Path cacheDirectory) throws IOException {
    Path cached =
        cacheDirectory.resolve("runtime-" + DigestUtils.sha256Hex(JLINK + " " + Runtime.version()));
    try (FileChannel lock =
        FileChannel.open(
            cacheDirectory.resolve("runtime.lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE)) {
      lock.lock();
      if (!Files.exists(cached)) {
        Path partial = cacheDirectory.resolve("runtime.partial");
        link(partial);
        Files.move(partial, cached);
      }
    }
    FileTrees.copy(cached, target);
    // Linux distributions maintain the trust store outside the JDK's modules.
    FileTrees.copy(JDK.resolve(TRUST_STORE), target.resolve(TRUST_STORE));
  }

  private static void link(Path runtime) throws IOException {
    if (Files.exists(runtime)) {
      PathUtils.deleteDirectory(runtime);
    }
    List<String> command = new ArrayList<>(JLINK);
    command.add("--output=" + runtime);
    try {
      Subprocess jlink = Subprocess.run(new ProcessBuilder(command));
      if (jlink.exitCode() != 0 && !Files.exists(JDK.resolve("jmods"))) {
        System.err.println("engram: jlink cannot use this JDK, so the runtime keeps all modules");
        copyJdk(runtime);
      } else {
        jlink.orThrow();
      }
      // The class archive speeds up the command line. jlink would add three unused variants.
      Subprocess.run(
              runtime + "/bin/java", "-Xshare:dump", "-XX:+UseG1GC", "-XX:+UseCompactObjectHeaders")
          .orThrow();
    } catch (IOException e) {
      throw new IOException(
          "%s yields no runtime for this machine; set ENGRAM_JAVA to a portable JDK 25, such as Temurin. %s"
              .formatted(JDK, e.getMessage()),
          e);
    }
  }

  /** For JDKs without linkable modules, such as conda-forge's. */
  private static void copyJdk(Path runtime) throws IOException {
    for (String part : List.of("bin", "conf", "legal", "lib", "release")) {
      for (Path file : FileTrees.files(JDK.resolve(part))) {
        if (!UNUSED.matcher(file.getFileName().toString()).matches()) {
          FileTrees.copy(file, runtime.resolve(JDK.relativize(file)));
        }
      }
    }
  }
}
