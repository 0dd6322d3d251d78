package io.engramdb.distribution;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.apache.commons.compress.archivers.zip.ZipFile;
import org.apache.commons.io.file.PathUtils;

/**
 * Copies each jar once into an installation. Native libraries for this platform are moved out of
 * their jars, so that loading them writes no temporary file; those for other platforms are dropped.
 */
final class Libraries {
  private static final Pattern NATIVE = Pattern.compile(".*\\.(so|dll|dylib|jnilib)");
  private static final Pattern OTHER_SYSTEM = Pattern.compile("(?i)musl|bsd|android");
  private static final Pattern LEGAL =
      Pattern.compile("(?i)(?!.*\\.class$).*(licen[cs]e|notice).*");

  /**
   * Ratis bundles its own gRPC and Netty. With Engram's transport it needs only utilities and
   * buffers.
   */
  private static final Pattern UNUSED_BY_RATIS =
      Pattern.compile(
          "org/apache/ratis/thirdparty/io/(grpc|netty/(?!util/|buffer/)).+"
              + "|META-INF/(maven|native-image)/io.netty/(?!netty-common|netty-buffer).+"
              + "|META-INF/(native/.+|services/.+grpc.+|io.netty.versions.properties)");

  private final Path app;
  private final Path natives;
  private final Path licenses;
  private final Release release;
  private final Set<Path> copiedNames = new HashSet<>();

  Libraries(Path app, Path licenses, Release release) {
    this.app = app;
    this.natives = app.resolve("lib/native");
    this.licenses = licenses;
    this.release = release;
  }

  void copyAll() throws IOException {
    Path node = release.jar("node");
    for (Path file : FileTrees.files(node.resolveSibling("lib/native"))) {
      if (release.architecture().runs(file)) {
        FileTrees.copy(file, natives.resolve(file.getFileName()));
      }
    }
    copy(List.of(node), app);
    copy(classPath(node), app.resolve("lib"));
    copy(listedIn(node.resolveSibling("lib/s3/class-path.txt")), app.resolve("lib/s3"));

    Path control = release.jar("deploy/control-plane");
    copy(List.of(control), app.resolve("control"));
    copy(FileTrees.files(control.resolveSibling("lib")), app.resolve("control"));
  }

  /** Unlike the directory, the manifest lists no leftovers of earlier builds. */
  private static List<Path> classPath(Path jar) throws IOException {
    try (JarFile file = new JarFile(jar.toFile())) {
      String entries = file.getManifest().getMainAttributes().getValue("Class-Path");
      return Stream.of(entries.split(" ")).map(jar::resolveSibling).toList();
    }
  }

  private static List<Path> listedIn(Path list) throws IOException {
    return Stream.of(Files.readString(list).split(":")).map(list::resolveSibling).toList();
  }

  private void copy(List<Path> jars, Path directory) throws IOException {
    for (Path jar : jars) {
      if (copiedNames.add(jar.getFileName())) {
        copyJar(jar, FileTrees.withParents(directory.resolve(jar.getFileName())));
      }
    }
  }

  private void copyJar(Path jar, Path target) throws IOException {
    Path notices = licenses.resolve(PathUtils.getBaseName(jar));
    try (ZipFile zip = ZipFile.builder().setPath(jar).setIgnoreLocalFileHeader(true).get()) {
      List<ZipArchiveEntry> entries = Collections.list(zip.getEntries());
      for (ZipArchiveEntry entry : entries) {
        if (isNative(entry) && isUsed(jar, entry) && fitsPlatform(zip, entry)) {
          extract(zip, entry, natives.resolve(Path.of(entry.getName()).getFileName()));
        } else if (!entry.isDirectory() && LEGAL.matcher(entry.getName()).matches()) {
          extract(
              zip,
              entry,
              notices.resolve(entry.getName().replace("META-INF/", "").replace('/', '-')));
        }
      }
      if (entries.stream().noneMatch(Libraries::isNative)) {
        FileTrees.copy(jar, target);
        return;
      }
      try (ZipArchiveOutputStream out =
          new ZipArchiveOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
        zip.copyRawEntries(out, entry -> !isNative(entry) && isUsed(jar, entry));
      }
    }
  }

  private static boolean isUsed(Path jar, ZipArchiveEntry entry) {
    return !(PathUtils.getBaseName(jar).startsWith("ratis-thirdparty")
        && UNUSED_BY_RATIS.matcher(entry.getName()).matches());
  }

  private static boolean isNative(ZipArchiveEntry entry) {
    return NATIVE.matcher(entry.getName()).matches();
  }

  private boolean fitsPlatform(ZipFile zip, ZipArchiveEntry entry) throws IOException {
    try (InputStream in = zip.getInputStream(entry)) {
      return !OTHER_SYSTEM.matcher(entry.getName()).find() && release.architecture().runs(in);
    }
  }

  private static void extract(ZipFile zip, ZipArchiveEntry entry, Path target) throws IOException {
    try (InputStream in = zip.getInputStream(entry)) {
      Files.copy(in, FileTrees.withParents(target), StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
