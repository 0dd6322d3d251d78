package io.engramdb.distribution;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of the tutorial and the README from the tarball, as a user without Java.
 * Private namespaces keep their fixed ports free and end their servers.
 */
@Tag("long")
@Tag("install")
class ManualIT {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```(sh|python)\n(.*?)^```");

  /** An error reply ends the script like any other failure. */
  private static final String PRELUDE =
      """
      set -e -o pipefail
      exec 2>&1
      trap 'echo "failed: $BASH_COMMAND"' ERR
      redis-cli() { command redis-cli -e "$@"; }
      until_it_prints() {
        "${@:2}" >foreground.log 2>&1 &
        until grep -q "$1" foreground.log; do kill -0 $! || { cat foreground.log; false; }; sleep 1; done
        kill $! && wait $! || true
        cat foreground.log
      }
      """;

  private static final String HABITS =
      """
      export LANG=ar_EG.UTF-8 TZ=Pacific/Chatham
      [ "$(locale charmap)" = UTF-8 ]
      findmnt -no OPTIONS /tmp | grep noexec >/dev/null
      ulimit -n 1024
      umask 077
      mkdir 'my projects'
      cp -a "$(dirname "$(readlink engram)")/.." 'my projects/engram home'
      cd 'my projects'
      ln -s 'engram home/bin/engram' engram
      """;

  private static final String AFTER_TUTORIAL =
      """
      mkdir -p volume/lost+found
      chmod 0 volume/lost+found
      openssl rand -hex 32 >key
      ./engram up --dir secret --single-node --data-key-file key --snapshot-store "file:$PWD/volume"
      redis-cli -p 7000 info encryption
      until_it_prints http:// ./engram serve --dir plane
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void tutorial() throws IOException {
    Tutorial tutorial = readTutorial();
    tutorial.assertPrinted(run(tutorial.script()));
  }

  @Test
  void tutorialOnAnUnusualHost() throws IOException {
    Path locales = Files.createDirectory(directory.resolve("locales"));
    Artifacts.run("localedef", "-i", "ar_EG", "-f", "UTF-8", locales + "/ar_EG.UTF-8");
    Tutorial tutorial = readTutorial();
    String commands =
        "export LOCPATH='" + locales + "'\n" + HABITS + tutorial.script() + AFTER_TUTORIAL;
    // The installation stays executable on a mount of its own.
    String mounts =
        "mount --rbind /tmp /tmp; mount --bind \"${1%/*}\" \"${1%/*}\"; mount -o"
            + " remount,bind,noexec /tmp;";
    String output = run(commands, mounts);

    tutorial.assertPrinted(output);
    assertPrints(output, "^encryption_state:on", "http://127.0.0.1:8600");
  }

  private static Tutorial readTutorial() throws IOException {
    return new Tutorial(Files.readString(Settings.root().resolve("docs/tutorial.md")));
  }

  /** Two commands need a clone: `.ci/run` runs the one, and {@link Artifacts} the other. */
  @Test
  void readme() throws IOException {
    String commands =
        commandsOf("README.md")
            .replaceAll("(?m)^\\./engram (test|package)\\b.*", "")
            .replaceAll("(?m)^\\./engram serve", "until_it_prints http:// $0")
            .replaceAll("(?m)^\\./engram up --supervise", "until_it_prints supervising $0")
            .replace("/tmp/regions", "regions");

    assertPrints(
        run(commands),
        "^OK\nhello\nOK\n\\[75\\]$",
        "^1\nproduct:1$",
        "^\\{.*\"product:1\"",
        "\\b8100\\b",
        "http://127.0.0.1:8600",
        "\\bshard-3\\b");
  }

  @Test
  void transactions() throws IOException {
    assertPrints(
        run(commandsOf("docs/transactions.md").replace("/tmp/bank", "bank")),
        "^90\n10\n90\n10\n1\n0\n\\[0, 100\\]$",
        "^OK\n75\n25$",
        "^OK\n75\n25$");
  }

  private static String commandsOf(String page) throws IOException {
    return BLOCK
        .matcher(Files.readString(Settings.root().resolve(page)))
        .results()
        .map(block -> block.group(1).equals("sh") ? block.group(2) : asPython(block.group(2)))
        .collect(Collectors.joining());
  }

  private static String asPython(String program) {
    return "/usr/bin/python3 - <<'END'\n" + program + "END\n";
  }

  private String run(String commands) throws IOException {
    return run(commands, "");
  }

  private String run(String commands, String mounts) throws IOException {
    BareAccount user = new BareAccount(directory);
    Path installation = Artifacts.unpackTarball(directory);
    user.run("ln", "-s", installation.resolve("bin/engram").toString(), "engram");
    Path script = Files.writeString(directory.resolve("commands"), PRELUDE + commands);
    String output =
        Command.run(
                Duration.ofMinutes(15),
                "unshare",
                "--net",
                "--pid",
                "--mount-proc",
                "--kill-child",
                "sh",
                "-ec",
                mounts + "ip link set lo up; \"$0\" \"$1\"",
                user.wrap(Path.of("bash"), Map.of()).toString(),
                script.toString())
            .orFail()
            .out();
    assertFalse(output.contains("Exception"), output);
    return output;
  }

  private static void assertPrints(String output, String... patternsInOrder) {
    int position = 0;
    for (String pattern : patternsInOrder) {
      Matcher matcher = Pattern.compile(pattern, Pattern.MULTILINE).matcher(output);
      assertTrue(matcher.find(position), () -> "no " + pattern + " in its place in:\n" + output);
      position = matcher.end();
    }
  }
}
