package io.engramdb.node.server;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Members started from configuration files: data nodes in this JVM, log voters as processes. */
@NullMarked
public final class MemberGroup implements AutoCloseable {

  private final Map<Path, Runnable> stops = new LinkedHashMap<>();

  public void startNode(Path file, String... flags) throws Exception {
    List<String> arguments = new ArrayList<>(List.of(file.toString()));
    arguments.addAll(List.of(flags));
    DataMember node = new DataMember(ServerArguments.load(arguments, Map.of()));
    stops.put(file, node::close);
    node.start();
  }

  public void startVoter(Path file, String heap, String... flags) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(
        List.of(
            "-Xmx" + heap,
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            "io.engramdb.node.cli.EngramMain",
            "log-voter",
            file.toString()));
    command.addAll(List.of(flags));
    Process voter =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(file.resolveSibling("engram.log").toFile())
            .start();
    stops.put(file, () -> voter.destroyForcibly().onExit().join());
  }

  public void stop(Path file) {
    stops.remove(file).run();
  }

  @Override
  public void close() {
    stops.values().parallelStream().forEach(Runnable::run);
  }
}
