package io.engramdb.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.apache.commons.io.file.PathUtils;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the tarball contains, and how dpkg installs and removes the Debian package. */
@NullMarked
@Tag("long")
@Tag("install")
class PackageContentsIT {
  @TempDir static Path directory;
  private static Path root;

  @BeforeAll
  static void unpack() {
    root = Artifacts.unpackTarball(directory);
  }

  @Test
  void jarsAppearOnceAndWithoutNativeLibraries() throws IOException {
    Set<Path> names = new HashSet<>();
    for (Path jar : jars()) {
      assertTrue(names.add(jar.getFileName()), jar::toString);
      try (JarFile file = new JarFile(jar.toFile())) {
        assertFalse(
            file.stream().anyMatch(entry -> entry.getName().endsWith(".so")), jar::toString);
        assertFalse(
            file.stream()
                .anyMatch(entry -> entry.getName().contains("thirdparty/io/netty/handler")),
            jar::toString);
      }
    }
    for (Path library : FileTrees.files(root.resolve("app/lib/native"))) {
      String needed = Artifacts.run("ldd", library.toString());
      assertFalse(needed.contains("not found"), library + needed);
    }
  }

  @Test
  void runtimeHasEveryModuleThatTheJarsUse() throws IOException {
    List<String> jdeps =
        new ArrayList<>(
            List.of(
                System.getProperty("java.home") + "/bin/jdeps",
                "--list-deps",
                "--ignore-missing-deps",
                "--multi-release=base"));
    jdeps.add("--class-path=%1$s/lib/*:%1$s/lib/s3/*:%1$s/control/*".formatted(root + "/app"));
    jars().stream().filter(PackageContentsIT::isOwn).forEach(jar -> jdeps.add(jar.toString()));
    String needed = Artifacts.run(jdeps.toArray(String[]::new));
    String present = Artifacts.run(root + "/runtime/bin/java", "--list-modules");

    assertTrue(needed.contains("java.sql"), needed);
    assertEquals(
        List.of(),
        Pattern.compile("(?m)^ *((java|jdk)\\.[\\w.]+)")
            .matcher(needed)
            .results()
            .map(match -> match.group(1))
            .filter(module -> !present.contains(module + "@"))
            .toList());
  }

  @Test
  void linksOfTheManualWork() throws IOException {
    List<Path> pages = new ArrayList<>(List.of(root.resolve("README.md")));
    for (String folder : List.of("docs", "docs/reference")) {
      try (DirectoryStream<Path> manual = Files.newDirectoryStream(root.resolve(folder), "*.md")) {
        manual.forEach(pages::add);
      }
    }
    for (Path page : pages) {
      for (Path target : ManualFiles.linksOf(page)) {
        assertTrue(Files.exists(target), page + " links to " + target);
      }
    }
  }

  @Test
  void everyLibraryHasALicence() throws IOException {
    List<PathMatcher> listed =
        Pattern.compile("`([\\w.{},-]+\\*)`")
            .matcher(Files.readString(root.resolve("licenses/THIRD-PARTY.md")))
            .results()
            .map(glob -> FileSystems.getDefault().getPathMatcher("glob:" + glob.group(1)))
            .toList();
    List<String> missing =
        jars().stream()
            .filter(jar -> !isOwn(jar))
            .map(PathUtils::getBaseName)
            .filter(name -> !Files.exists(root.resolve("licenses").resolve(name)))
            .filter(name -> listed.stream().noneMatch(glob -> glob.matches(Path.of(name))))
            .toList();
    assertEquals(List.of(), missing, "add these to THIRD-PARTY.md");
  }

  @ParameterizedTest
  @CsvSource({
    "engram fail,failover",
    "engram up --single,--single-node",
    "engram serve --backup-s,--backup-store"
  })
  void bashCompletes(String line, String expected) {
    String script =
        """
        . "$0"
        COMP_LINE=$1 COMP_WORDS=($1)
        COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
        _complete_engram
        echo "${COMPREPLY[@]}"
        """;
    assertEquals(
        expected, Artifacts.run("bash", "-c", script, root + "/completion/engram.bash", line));
  }

  /** Runs on an overlay of the root file system, so that the machine does not change. */
  @Test
  void debianPackageInstallsUpgradesAndKeepsDataWhenPurged(@TempDir Path overlay) {
    String enter =
        """
        mount -t tmpfs none "$0"
        cd "$0"
        mkdir upper work root
        mount -t overlay none -o lowerdir=/,upperdir=upper,workdir=work root
        mount -t proc none root/proc
        mount -t tmpfs none root/run
        mount --rbind /dev root/dev
        cp "$1" root/engram.deb
        exec chroot root sh -exc "$2"
        """;
    String steps =
        """
        dpkg --no-triggers -i /engram.deb
        runuser -u engram -- engram --help
        runuser -u engram -- touch /var/lib/engram/data
        test "$(stat -c %a /var/lib/engram)" = 700
        test -s /usr/share/bash-completion/completions/engram
        perl -e 'my %nrconf; eval `cat /etc/needrestart/conf.d/engram.conf`; die $@ if $@;
          my ($unit, $restart) = %{$nrconf{override_rc}}; exit("engram.service" !~ $unit || $restart)'
        systemd-analyze verify /lib/systemd/system/engram.service
        systemd-analyze verify /lib/systemd/system/engram-serve.service
        grep -qx KillMode=process /lib/systemd/system/engram-serve.service
        dpkg --no-triggers -i /engram.deb
        dpkg --no-triggers --purge engram
        test ! -e /opt/engram
        test ! -e /etc/needrestart/conf.d/engram.conf
        test -e /var/lib/engram/data
        """;
    String output =
        Artifacts.run(
            "unshare",
            "--mount",
            "sh",
            "-ec",
            enter,
            overlay.toString(),
            Artifacts.debianPackage().toString(),
            steps);
    assertTrue(output.contains("Usage: engram"), output);
  }

  private static boolean isOwn(Path jar) {
    return jar.toString().endsWith(root.getFileName().toString().replace("engram", "") + ".jar");
  }

  private static List<Path> jars() throws IOException {
    return FileTrees.files(root.resolve("app")).stream()
        .filter(file -> file.toString().endsWith(".jar"))
        .toList();
  }
}
