package io.engramdb.distribution.kubernetes.harness;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Command;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs containers with runc, and records those that crash. */
@NullMarked
final class ContainerRuntime implements AutoCloseable {
  /** A container that failed without a signal from the kubelet. */
  record Crash(String pod, int exitCode, String log) {}

  private final Workspace workspace;
  private final Map<String, Path> images = new ConcurrentHashMap<>();
  private final List<Instance> instances = new CopyOnWriteArrayList<>();
  private boolean closed;

  ContainerRuntime(Workspace workspace) {
    this.workspace = workspace;
  }

  void addImage(String name, Path bundle) {
    images.put(name, bundle);
  }

  synchronized Instance start(RuntimeSpec spec) throws IOException {
    Path image = images.get(spec.container().getImage());
    if (image == null || closed) {
      throw new CannotStartException("ErrImagePull", spec.container().getImage() + " not found");
    }
    // Fails on a missing Secret before any file is written.
    spec.inputs().environment(spec.container());
    String id = "engram-" + UUID.randomUUID();
    Path bundle = Files.createDirectories(workspace.file(id));
    spec.write(image, bundle);
    String pod = spec.inputs().pod().getMetadata().getName();
    workspace.note(
        "%s: %s starts at %s".formatted(pod, spec.container().getName(), spec.sandbox().address()));
    Instance instance =
        new Instance(id, pod, workspace.start(pod, runc("run", "--bundle=" + bundle, id)));
    instances.add(instance);
    return instance;
  }

  List<Crash> crashes() {
    return instances.stream().flatMap(each -> Stream.ofNullable(each.crash)).toList();
  }

  String exec(String pod, String... command) {
    Instance instance =
        instances.stream()
            .filter(each -> each.pod.equals(pod) && each.isAlive())
            .findFirst()
            .orElseThrow();
    return instance.exec(List.of(command)).orFail().out();
  }

  void killAll() {
    instances.forEach(Instance::kill);
  }

  private List<String> runc(String... arguments) {
    return Stream.concat(
            Stream.of("runc", "--root=" + workspace.file("runc")), Stream.of(arguments))
        .toList();
  }

  private Command.Result run(String... arguments) {
    return Command.run(Workspace.COMMAND_LIMIT, null, Map.of(), runc(arguments));
  }

  @Override
  public synchronized void close() {
    closed = true;
    killAll();
    // These remain if runc itself was killed.
    run("list", "--quiet").out().lines().forEach(id -> run("delete", "--force", id));
  }

  /** One run of a container. When it ends, runc removes its mounts and cgroups. */
  final class Instance {
    final Instant started = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    private final String id;
    private final String pod;
    private final Process runc;
    private volatile boolean signalled;
    private volatile @Nullable Crash crash;

    private Instance(String id, String pod, Process runc) {
      this.id = id;
      this.pod = pod;
      this.runc = runc;
    }

    boolean isAlive() {
      return runc.isAlive();
    }

    Command.Result exec(List<String> command) {
      return run(Stream.concat(Stream.of("exec", id), command.stream()).toArray(String[]::new));
    }

    void signal(String name) {
      signalled = true;
      // The command fails while runc is still creating the container.
      Await.until(
          "a signal to " + pod,
          Workspace.COMMAND_LIMIT,
          () -> !isAlive() || run("kill", id, name).exitCode() == 0);
    }

    void kill() {
      signal("KILL");
      runc.onExit().join();
    }

    ContainerState reap() {
      int code = runc.exitValue();
      String message = code == 0 ? "" : workspace.tail(pod);
      workspace.note(pod + ": exit code " + code);
      if (code != 0 && !signalled) {
        crash = new Crash(pod, code, message);
      }
      return new ContainerStateBuilder()
          .withNewTerminated()
          .withExitCode(code)
          .withReason(code == 0 ? "Completed" : "Error")
          .withMessage(message)
          .endTerminated()
          .build();
    }
  }
}
