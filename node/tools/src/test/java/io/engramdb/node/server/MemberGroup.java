package io.engramdb.node.server;

import io.engramdb.node.base.ChildJvm;
import io.engramdb.node.cli.EngramMain;
import java.io.IOException;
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
    Process voter =
        new ChildJvm(EngramMain.class, "-Xmx" + heap, "-XX:TieredStopAtLevel=1")
            .arguments("log-voter", file.toString())
            .arguments(flags)
            .builder()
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
