package io.engramdb.node.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.LoggedFailures;
import io.engramdb.node.command.Args;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.LocalEndpoint;
import io.engramdb.node.session.Connection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An exception in any stage of an operation ends its client only, and is logged. */
@NullMarked
class OperationFailureTest {
  enum Stage {
    ADMIT,
    SPLIT,
    RECEIVE,
    FOLLOW_UP,
    MERGE,
    DELIVER,
    WRITE,
    FLUSH
  }

  /** The connection of a client and the plan of its request, which fail in one stage. */
  private static final class Faulty implements Connection, Plan {
    private final RuntimeException bug = new IllegalStateException("a bug");
    private final CompletableFuture<String> outcome = new CompletableFuture<>();
    private final StringBuilder output = new StringBuilder();
    private @Nullable Stage failing;

    Faulty(@Nullable Stage failing) {
      this.failing = failing;
    }

    private <T> T pass(Stage stage, T result) {
      reach(stage);
      return result;
    }

    private void reach(Stage stage) {
      if (stage == failing) {
        failing = null;
        throw bug;
      }
    }

    @Override
    public long directBytes() {
      return pass(Stage.ADMIT, 0);
    }

    @Override
    public List<Request> split(Operation operation, Routes routes) {
      return pass(Stage.SPLIT, operation.parts);
    }

    @Override
    public boolean passesThrough() {
      return pass(Stage.RECEIVE, false);
    }

    @Override
    public List<Request> followUp(Operation operation, Routes routes) {
      return pass(Stage.FOLLOW_UP, List.of());
    }

    @Override
    public Iterable<byte[]> merge(List<Request> parts) {
      reach(Stage.MERGE);
      return () -> Replies.of(parts).stream().map(piece -> pass(Stage.DELIVER, piece)).iterator();
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      reach(Stage.WRITE);
      output.append(new String(bytes, offset, length, ISO_8859_1));
    }

    @Override
    public void flush() {
      reach(Stage.FLUSH);
      outcome.complete(output.toString());
    }

    @Override
    public long unsentBytes() {
      return 0;
    }

    @Override
    public void resume() {}

    @Override
    public void closeAfterFlush() {
      close();
    }

    @Override
    public void close() {
      outcome.complete("closed");
    }
  }

  /** Large enough to need admission. */
  private static final Args WRITE = Args.of("RPUSH", "list", "x".repeat(10_000));

  @ParameterizedTest
  @EnumSource
  void theClientIsClosedAndItsWriteIsNotRepeated(Stage stage) throws Exception {
    try (LocalEndpoint endpoint = new LocalEndpoint();
        LoggedFailures log = new LoggedFailures(EndpointClient.class)) {
      Faulty faulty = new Faulty(stage);
      EndpointClient client = endpoint.onLoop(() -> submit(endpoint, faulty));
      assertEquals("closed", faulty.outcome.get(10, TimeUnit.SECONDS));
      assertEquals(List.of(faulty.bug), log.all);

      Faulty healthy = new Faulty(null);
      endpoint.onLoop(() -> submit(endpoint, healthy));
      boolean wasSent = stage != Stage.ADMIT && stage != Stage.SPLIT;
      assertEquals(wasSent ? ":2\r\n" : ":1\r\n", healthy.outcome.get(10, TimeUnit.SECONDS));
      assertFalse(endpoint.hasSession(client.state().id));
      Eventually.holds(
          "the memory is free",
          () -> endpoint.onLoop(endpoint.service.memory.queues::requestBytes) == 0);
    }
  }

  /** A first request that can publish waits for the subscribers, so its plan can be replaced. */
  private static EndpointClient submit(LocalEndpoint endpoint, Faulty connection) {
    endpoint.enableKeyspaceEvents();
    EndpointClient client =
        (EndpointClient) endpoint.service.open(connection, "127.0.0.1:1", "127.0.0.1:2");
    assertTrue(client.submit(WRITE));
    if (connection.failing != null) {
      requireNonNull(client.order.head()).plan = connection;
    }
    return client;
  }

  @Test
  void anOperationCannotChangeAfterItsOutputHasBegun() throws Exception {
    try (LocalEndpoint endpoint = new LocalEndpoint()) {
      ReplyOrder order =
          new ReplyOrder(new Faulty(null), endpoint.service.pages(), _ -> true, () -> false);
      endpoint.onLoop(Executors.callable(() -> checkTransitions(order)));
    }
  }

  private static void checkTransitions(ReplyOrder order) {
    Operation operation = Operation.output();
    order.add(operation);
    order.write(operation, Words.of("+OK\r\n"));
    assertViolation(() -> operation.enter(OperationState.OVERFLOWED));
    assertViolation(() -> order.pass(new byte[1], 0, 1));
    order.complete(operation);
    assertTrue(operation.isDelivered());
    assertViolation(() -> order.complete(operation));
    assertViolation(new Request(operation, 0)::checkSendable);
  }

  private static void assertViolation(Executable action) {
    assertThrows(Invariant.InvariantViolation.class, action);
  }
}
