package io.engramdb.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.commons.compress.archivers.ar.ArArchiveEntry;
import org.apache.commons.compress.archivers.ar.ArArchiveOutputStream;

/**
 * Writes an installation tree, the systemd units and the files in {@code debian/} as a .deb file.
 */
final class DebianPackage {
  private static final String HOME = "/" + InstallationTree.PREFIX + "/";

  private final Path controlFiles;
  private final Path root;
  private final Release release;
  private final String version;

  DebianPackage(Path root, Release release) {
    this.controlFiles = release.checkout().resolve("deploy/distribution/debian");
    this.root = root;
    this.release = release;
    // With a tilde, a pre-release sorts before its release.
    this.version = release.version().replace('-', '~');
  }

  Path write(Path directory, int compression) throws IOException {
    TarContents data = data();
    List<Path> members =
        List.of(
            Files.writeString(directory.resolve("debian-binary"), "2.0\n"),
            control(data.sizeBytes()).writeGzip(directory.resolve("control.tar.gz"), compression),
            data.writeGzip(directory.resolve("data.tar.gz"), compression));
    Path file =
        directory.resolve("engram_%s_%s.deb".formatted(version, release.architecture().label()));
    try (ArArchiveOutputStream out = new ArArchiveOutputStream(Files.newOutputStream(file))) {
      for (Path member : members) {
        out.putArchiveEntry(new ArArchiveEntry(member, member.getFileName().toString()));
        Files.copy(member, out);
        out.closeArchiveEntry();
      }
    }
    return file;
  }

  private TarContents data() throws IOException {
    return new TarContents()
        .tree("./" + InstallationTree.PREFIX, root)
        .directory("./etc/engram")
        .tree("./lib/systemd/system/engram.service", root.resolve("deploy/engram.service"))
        .tree(
            "./lib/systemd/system/engram-serve.service",
            root.resolve("deploy/engram-serve.service"))
        .tree(
            "./etc/needrestart/conf.d/engram.conf", root.resolve("deploy/engram.needrestart.conf"))
        .tree("./usr/share/doc/engram/copyright", root.resolve("LICENSE"))
        .link("./usr/bin/engram", HOME + InstallationTree.LAUNCHER)
        .link("./usr/share/bash-completion/completions/engram", HOME + InstallationTree.COMPLETION);
  }

  private TarContents control(long installedBytes) throws IOException {
    String fields =
        Files.readString(controlFiles.resolve("control"))
            .replace("@VERSION@", version)
            .replace("@ARCHITECTURE@", release.architecture().label())
            .replace("@SIZE@", Long.toString(installedBytes / 1024));
    return new TarContents().tree(".", controlFiles).text("./control", fields);
  }
}
