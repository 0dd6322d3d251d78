package io.engramdb.node.server;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.NullMarked;

/** Clients that repeat some work while a test disturbs the cluster. */
@NullMarked
final class ClientLoad {
  private static final int CLIENTS = 6;
  private static final int ROUNDS = 3;

  /** One round of a client. After an {@link IOException}, the client reconnects. */
  @FunctionalInterface
  interface Work {
    void run(RespSocket client, SplittableRandom random) throws IOException;
  }

  /** What happens while the clients work. */
  @FunctionalInterface
  interface Step {
    void run() throws Exception;
  }

  private final int port;
  private final Work work;
  private final AtomicIntegerArray rounds = new AtomicIntegerArray(CLIENTS);
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final List<Future<?>> clients = new ArrayList<>();
  private volatile boolean done;

  private ClientLoad(int port, Work work) {
    this.port = port;
    this.work = work;
  }

  /**
   * Runs the steps, and lets every client complete some rounds before and after each. Returns why
   * clients had to reconnect.
   */
  static List<String> during(int port, Work work, Step... steps) throws Exception {
    ClientLoad load = new ClientLoad(port, work);
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      try {
        for (int i = 0; i < CLIENTS; i++) {
          int number = i;
          load.clients.add(threads.submit(() -> load.repeat(number)));
        }
        load.awaitProgress();
        for (Step step : steps) {
          step.run();
          load.awaitProgress();
        }
      } finally {
        load.done = true;
      }
    }
    for (Future<?> client : load.clients) {
      client.get();
    }
    return List.copyOf(load.failures);
  }

  private int repeat(int number) throws SocketTimeoutException {
    SplittableRandom random = new SplittableRandom(number);
    while (!done) {
      try (RespSocket client = new RespSocket(port)) {
        while (!done) {
          work.run(client, random);
          rounds.incrementAndGet(number);
        }
      } catch (SocketTimeoutException unanswered) {
        throw unanswered;
      } catch (IOException e) {
        failures.add(String.valueOf(e.getMessage()));
      }
    }
    return rounds.get(number);
  }

  private void awaitProgress() throws Exception {
    for (int i = 0; i < CLIENTS; i++) {
      int number = i;
      int wanted = rounds.get(number) + ROUNDS;
      Eventually.holds(
          "the clients make progress",
          () -> rounds.get(number) >= wanted || clients.get(number).isDone());
    }
  }
}
