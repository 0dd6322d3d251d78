package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.Seats;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.wire.FrameListener;
import io.engramdb.txlog.wire.Hello;
import io.engramdb.txlog.wire.Lane;
import io.engramdb.txlog.wire.WireConnection;
import io.engramdb.txlog.wire.WireLink;
import io.engramdb.txlog.wire.WireListener;
import io.engramdb.txlog.wire.WireLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.com.google.protobuf.StringValue;
import org.jspecify.annotations.NullMarked;

/**
 * The log port of a member that has no log yet: it serves its own report and fetches the others.
 */
@NullMarked
final class DiskReportExchange implements FrameListener, AutoCloseable {
  private static final long TIMEOUT_MS = 5000;

  /** The reports of one round, and the error of each seat that gave none. */
  record Round(List<DiskReport> reports, List<String> failures) {}

  private record Peer(Member seat, WireLink link, PeerAsks asks) {}

  private final MemberEndpoint endpoint;
  private final WireLoop loop;
  private final WireListener listener;
  private final List<Peer> peers = new ArrayList<>();
  private final Supplier<DiskReport> own;
  private final Set<WireConnection> callers = new HashSet<>();

  DiskReportExchange(TxLogConfig seats, Supplier<DiskReport> own) throws IOException {
    endpoint = MemberEndpoint.of(seats, false);
    loop = new WireLoop("log-bootstrap-" + seats.self());
    this.own = own;
    listener =
        new WireListener(
            endpoint.tls(),
            (hello, _) ->
                DiskReport.isRequest(hello)
                    ? endpoint.refusal(hello)
                    : seats.self() + " has an empty disk",
            Map.of(Lane.CONTROL, new WireListener.Reader(loop, this)));
    Hello hello =
        new Hello(
            Lane.CONTROL, seats.clusterId(), seats.shardId(), DiskReport.ANYONE, DiskReport.ANYONE);
    for (Member seat : seats.members()) {
      if (!seat.name().equals(seats.self())) {
        PeerAsks asks = new PeerAsks(WireLink.Watcher.NOBODY);
        WireLink link =
            new WireLink(loop, hello, MemberAddresses.format(seat), endpoint.tls(), asks);
        link.quiet();
        peers.add(new Peer(seat, link, asks));
      }
    }
  }

  void open() throws IOException {
    listener.open(endpoint.addresses(), endpoint.port());
  }

  @Override
  public void received(WireConnection from, byte type, long callId, byte[] body) {
    callers.add(from);
    from.send(WireMessage.DISK_REPORT_REPLY, callId, new WireMessage(own.get().encode()));
    from.flush();
  }

  @Override
  public void closed(WireConnection connection) {
    callers.remove(connection);
  }

  /** Asks all other seats in parallel and waits for the results. */
  Round fetch() {
    List<CompletableFuture<byte[]>> answers = peers.stream().map(this::ask).toList();
    Round round = new Round(new ArrayList<>(), new ArrayList<>());
    for (int i = 0; i < peers.size(); i++) {
      Peer peer = peers.get(i);
      try {
        DiskReport report = DiskReport.decode(answers.get(i).join());
        if (!Seats.of(report.name()).equals(peer.seat().name())) {
          throw new IOException(report.name() + " answers there");
        }
        round.reports().add(report);
      } catch (IOException | CompletionException e) {
        String reason = Objects.requireNonNullElse(ControlInbox.rootOf(e).getMessage(), "timeout");
        // The native transport wraps the cause in the name of the call and the address.
        String cause = reason.replaceFirst(".* failed with error\\(-\\d+\\): ([^:]+).*", "$1");
        round.failures().add(MemberAddresses.format(peer.seat()) + " (" + cause + ")");
        loop.execute(() -> peer.link().drop(reason));
      }
    }
    return round;
  }

  private CompletableFuture<byte[]> ask(Peer peer) {
    PeerAsks.Ask ask =
        new PeerAsks.Ask(
            WireMessage.DISK_REPORT,
            new WireMessage(StringValue.getDefaultInstance()),
            WireMessage.DISK_REPORT_REPLY);
    loop.execute(() -> peer.asks().put(peer.link(), ask));
    return ask.answer().orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    listener.close();
    // A loop that ends while it is busy can leave connections open, and callers would time out.
    loop.execute(() -> List.copyOf(callers).forEach(WireConnection::close));
    loop.execute(() -> peers.forEach(peer -> peer.link().close()));
    loop.close();
  }
}
