package io.engramdb.it.harness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A cluster whose members change while commands run. Closing it kills all of their processes. */
@NullMarked
public final class ManagedCluster implements AutoCloseable {

  private static final Duration COMMAND_LIMIT = Duration.ofMinutes(4);
  private static final ObjectMapper JSON = new ObjectMapper();

  /** A member as {@code cluster.json} lists it; shards count from 1. */
  public record Member(String name, int shard, int port, String process) {}

  private final Path directory;
  private final int port = FreePorts.consecutive(40);
  private final List<Process> commands = new CopyOnWriteArrayList<>();
  private final Thread atExit = new Thread(this::killAll);
  private Path launcher = Settings.launcher();
  private boolean secured;

  public ManagedCluster(Path directory) {
    this.directory = directory;
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  public void useLauncher(Path other) {
    launcher = other;
  }

  /** Creates the cluster. With {@code --tls} it also gets a user and a password. */
  public void up(String options) {
    secured = options.contains("--tls");
    run(
        "up --port "
            + port
            + " --election-timeout-ms 600 "
            + options
            + (secured ? " --user ops --password sesame" : ""));
  }

  public int port() {
    return port;
  }

  public Endpoint endpoint() {
    return secured
        ? new Endpoint(
            "127.0.0.1", port, Endpoint.trusting(directory.resolve("tls/ca.crt")), "ops", "sesame")
        : Endpoint.plain(port);
  }

  private List<String> words(String command) {
    List<String> words = new ArrayList<>(List.of(launcher.toString()));
    words.addAll(List.of(command.split(" ", -1)));
    words.addAll(List.of("--dir", directory.toString()));
    return words;
  }

  public Command.Result attempt(String command) {
    return Command.run(COMMAND_LIMIT, null, Map.of(), words(command));
  }

  /** Runs a command that names its clusters itself. */
  public Command.Result engram(String command) {
    List<String> words = words(command);
    return Command.run(COMMAND_LIMIT, null, Map.of(), words.subList(0, words.size() - 2));
  }

  public String run(String command) {
    return attempt(command).orFail().out();
  }

  public JsonNode json(String command) throws IOException {
    return JSON.readTree(run(command + " -o json"));
  }

  /** Starts a command in the background, with its errors in its output. */
  public Process spawn(String command) throws IOException {
    Process process = new ProcessBuilder(words(command)).redirectErrorStream(true).start();
    commands.add(process);
    return process;
  }

  public List<Member> members() throws IOException {
    List<Member> members = new ArrayList<>();
    for (JsonNode each :
        JSON.readTree(directory.resolve("cluster.json").toFile()).path("members")) {
      String name = each.path("name").asText();
      members.add(
          new Member(
              name,
              each.path("shard").asInt() + 1,
              each.path("port").asInt(),
              each.path("process").asText(name)));
    }
    return members;
  }

  public Optional<Member> primary(int shard) throws IOException {
    return members().stream()
        .filter(member -> member.shard == shard && info(member).contains("raft_state:leading"))
        .findFirst();
  }

  /** Returns an empty string if the member does not answer. */
  public String info(Member member) {
    if (member.port == 0) {
      return "";
    }
    try (RespClient client =
        RespClient.connect(endpoint().withPort(member.port), Duration.ofSeconds(5))) {
      return client.call("INFO", "raft", "memory").text();
    } catch (IOException down) {
      return "";
    }
  }

  public void kill(Member member) {
    server(directory.resolve(member.process)).ifPresent(ProcessHandle::destroyForcibly);
  }

  /** Ends the member's process in order, so that a primary hands over first. */
  public void stop(Member member) {
    Path home = directory.resolve(member.process);
    server(home).ifPresent(ProcessHandle::destroy);
    Await.until(member.name + " has ended", Cluster.HEAL_LIMIT, () -> server(home).isEmpty());
  }

  /** Takes the member's directory away in one step, whether or not it runs. */
  public void loseDisk(Member member) throws IOException {
    Files.move(directory.resolve(member.name), directory.resolve("lost-" + member.name));
  }

  private Optional<ProcessHandle> server(Path home) {
    try {
      return ProcessHandle.of(Long.parseLong(Files.readString(home.resolve("engram.pid")).strip()))
          .filter(process -> process.info().commandLine().orElse("").contains(directory + "/"));
    } catch (IOException none) {
      return Optional.empty();
    }
  }

  public List<ProcessHandle> servers() {
    try (Stream<Path> homes = Files.list(directory)) {
      return homes.sorted().flatMap(home -> server(home).stream()).toList();
    } catch (IOException neverCreated) {
      return List.of();
    }
  }

  private void killAll() {
    commands.forEach(command -> command.destroyForcibly().onExit().join());
    servers().forEach(ProcessHandle::destroyForcibly);
    Await.until("the servers have ended", Cluster.HEAL_LIMIT, () -> servers().isEmpty());
    if (Files.exists(directory.resolve("cluster.json"))) {
      // Also finds a server whose starter was killed before it wrote the pid file.
      attempt("down");
    }
  }

  @Override
  public void close() {
    killAll();
    Runtime.getRuntime().removeShutdownHook(atExit);
  }
}
