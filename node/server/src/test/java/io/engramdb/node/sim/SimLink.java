package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.net.Link;
import io.engramdb.node.proxy.RelayHost;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A link from the real endpoint to a node's real relay, which a schedule can disturb. */
@NullMarked
final class SimLink implements Link {
  private static final long TRAVEL_MS = 1;

  final int shard;

  /** Output that leaves from now on never arrives. */
  boolean losesOutput;

  private final SimScheduler near;
  private final SimScheduler far;
  private final RelayHost host;
  private final Listener listener;
  private final Server server = new Server();
  private final ArrayDeque<Args> travelling = new ArrayDeque<>();
  private boolean holdsRequests;
  private boolean closed;

  SimLink(int shard, SimScheduler near, SimScheduler far, RelayHost host, Listener listener) {
    this.shard = shard;
    this.near = near;
    this.far = far;
    this.host = host;
    this.listener = listener;
  }

  void holdRequests() {
    holdsRequests = true;
  }

  void releaseRequests() {
    holdsRequests = false;
    flush();
  }

  /** The endpoint loses the link, and the primary does not notice. */
  void cut() {
    near.schedule(
        () -> {
          if (!closed) {
            closed = true;
            listener.closed("cut");
          }
        },
        TRAVEL_MS);
  }

  @Override
  public void send(Args request) {
    if (!closed) {
      travelling.add(request.detached());
    }
  }

  @Override
  public void flush() {
    if (!holdsRequests && !travelling.isEmpty()) {
      List<Args> requests = List.copyOf(travelling);
      travelling.clear();
      far.schedule(() -> server.receive(requests), TRAVEL_MS);
    }
  }

  @Override
  public void pause(boolean paused) {}

  @Override
  public void halfClose() {
    throw new AssertionError("no simulated client closes its side");
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      far.schedule(server::close, TRAVEL_MS);
    }
  }

  private void arrive(byte[] bytes) {
    if (!closed) {
      listener.received(bytes, 0, bytes.length);
      listener.readComplete(false);
    }
  }

  private final class Server extends SimPipe {
    private void receive(List<Args> requests) {
      if (hasHandler()) {
        submit(requests);
      } else {
        assertTrue(
            host.accepts(this, new ClientState(0, "endpoint:1", "", 0), requests.getFirst()));
      }
    }

    @Override
    public void flush() {
      byte[] bytes = output.toByteArray();
      output.reset();
      if (!losesOutput) {
        near.schedule(() -> arrive(bytes), TRAVEL_MS);
      }
    }

    @Override
    public void close() {
      far.execute(this::end);
      cut();
    }
  }
}
