package io.engramdb.distribution;

import io.engramdb.it.harness.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** A user without privileges who sees no Java, Maven or conda tool. Creating one needs root. */
@NullMarked
final class BareAccount {
  private final Path directory;
  private final Path enter;

  BareAccount(Path directory) throws IOException {
    this(directory, "");
  }

  /** Each program of the user runs behind these shell words, which enter a namespace. */
  BareAccount(Path directory, String namespace) throws IOException {
    this.directory = directory;
    Artifacts.run("chmod", "755", directory.toString());
    Artifacts.run("install", "-d", "-o", "65534", home().toString());
    Files.createDirectory(directory.resolve("bin"));
    enter = script("enter", entryScript(namespace));
  }

  private static String entryScript(String namespace) {
    return """
    #!/bin/sh
    exec %s unshare --mount sh -ec '
      [ ! -d /usr/lib/jvm ] || mount -t tmpfs none /usr/lib/jvm
      mount -t tmpfs none "$0/bin"
      cd "$0/bin"
      ln -s /usr/bin/* .
      rm -f java* mvn* *mamba conda sudo
      cd "$0/home"
      exec setpriv --reuid=65534 --regid=65534 --clear-groups env -i HOME="$PWD" PATH="$0/bin" \\
        MAVEN_OPTS="-Duser.home=$PWD" "$@"
    ' "$(dirname "$0")" "$@"
    """
        .formatted(namespace);
  }

  Path home() {
    return directory.resolve("home");
  }

  /** Runs a program in the home directory and returns its output. */
  String run(String... words) {
    List<String> command = new ArrayList<>(List.of(enter.toString()));
    command.addAll(List.of(words));
    return Command.run(Duration.ofMinutes(15), null, Map.of(), command).orFail().out();
  }

  /** Returns a script that runs the program as this user, with further variables. */
  Path wrap(Path program, Map<String, String> environment) throws IOException {
    StringBuilder variables = new StringBuilder();
    environment.forEach((name, value) -> variables.append(" '%s=%s'".formatted(name, value)));
    return script(
        "wrapper", "#!/bin/sh\nexec '%s' env%s '%s' \"$@\"\n".formatted(enter, variables, program));
  }

  private Path script(String name, String text) throws IOException {
    return Files.setPosixFilePermissions(
        Files.writeString(directory.resolve(name), text),
        PosixFilePermissions.fromString("rwxr-xr-x"));
  }
}
