package io.engramdb.compat.clients;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Running programs of {@code clients/failover}, which report events as lines of output. */
@NullMarked
final class ClientPrograms implements AutoCloseable {
  /** Each poll searches the whole output, with CPU time that the programs need. */
  private static final long POLL_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Path directory;
  private final Map<String, Process> processes = new LinkedHashMap<>();

  ClientPrograms(Path directory) {
    this.directory = directory;
  }

  static Path source(String file) {
    return ExternalClientsTest.clients().resolve("failover").resolve(file);
  }

  static List<String> python(String file, String... arguments) {
    Stream<String> program = Stream.of(ExternalClientsTest.PYTHON, "-B", source(file).toString());
    return Stream.concat(program, Stream.of(arguments)).toList();
  }

  static List<String> node(String file) throws IOException {
    Path installed = ExternalClientsTest.nodeClients().resolve(file);
    Files.copy(source(file), installed, StandardCopyOption.REPLACE_EXISTING);
    return List.of("node", installed.toString());
  }

  /** The producer and workers of a job queue. Only Sidekiq and Celery can have several workers. */
  static List<String> jobs(String library, String queue, int workers) throws IOException {
    return switch (library) {
      case "bullmq" -> node("bullmq-jobs.mjs");
      case "rq" -> python("rq_jobs.py");
      case "celery" -> python("celery_jobs.py", "--concurrency=" + workers);
      case "sidekiq" -> {
        String source = source("sidekiq_jobs.rb").toString();
        yield List.of("sidekiq", "-c", "" + workers, "-q", queue, "-q", "default", "-r", source);
      }
      default -> throw new IllegalArgumentException(library);
    };
  }

  void start(String name, List<String> command, Map<String, String> environment)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(name).toFile());
    builder.environment().putAll(environment);
    processes.put(name, builder.start());
  }

  /** Writes lines to a program's standard input. */
  void send(String name, List<String> lines) throws IOException {
    Writer input = processes.get(name).outputWriter(StandardCharsets.UTF_8);
    for (String line : lines) {
      input.write(line + "\n");
    }
    input.flush();
  }

  Set<String> names() {
    return processes.keySet();
  }

  /** The numbers that a program, which must still run, has reported with this event. */
  List<String> events(String name, String event) {
    assertTrue(processes.get(name).isAlive(), () -> name + " has exited:\n" + output(name));
    return Pattern.compile("(?m)^" + event + " (\\d+)\n")
        .matcher(output(name))
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  /** Waits until the numbers of an event meet the condition, and returns them. */
  List<String> await(String name, String event, Predicate<List<String>> condition) {
    return Await.value(
        () -> event + " by " + name + ":\n" + output(name),
        Cluster.HEAL_LIMIT,
        () -> {
          Await.pause(POLL_PAUSE_NANOS);
          return Optional.of(events(name, event)).filter(condition);
        });
  }

  /** Waits until all these numbers have the event. Each of them starts the time limit again. */
  void awaitEach(String name, String event, List<String> numbers) {
    Set<String> missing = new HashSet<>(numbers);
    while (!missing.isEmpty()) {
      await(name, event, found -> found.stream().anyMatch(missing::contains))
          .forEach(missing::remove);
    }
  }

  private String output(String name) {
    try {
      return Files.readString(directory.resolve(name), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    for (Process process : processes.values()) {
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
