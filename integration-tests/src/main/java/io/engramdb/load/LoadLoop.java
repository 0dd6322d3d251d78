package io.engramdb.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;

/** The loop: sends what is due, takes what has arrived, until the time or the requests are over. */
final class LoadLoop implements AutoCloseable {
  private static final double NS_PER_SECOND = 1e9;
  // How long answers are awaited when nothing is sent any more.
  private static final long DRAIN_NS = 10_000_000_000L;
  private static final long SELECT_MS = 100;
  // Shorter than a wait is worth: the kernel adds about as much to each.
  private static final long NAP_NS = 20_000;

  private final LoadOptions options;
  private final SplittableRandom random;
  private final List<LoadConnection> connections = new ArrayList<>();
  private final int[] kindOfPercent = new int[LoadOptions.PERCENT];
  private final List<RespWire.Unit> units;
  private final Selector selector;
  private final LatencyRecord record;
  private final double intervalNs;
  private long beginNs;
  private long endNs;
  private long issued;

  LoadLoop(LoadOptions options) throws IOException {
    this.options = options;
    random = new SplittableRandom(options.seed());
    intervalNs = options.openLoop() ? NS_PER_SECOND / options.ratePerSecond() : 0;
    int at = 0;
    for (int kind = 0; kind < options.mix().size(); kind++) {
      for (int i = 0; i < options.mix().get(kind).percent(); i++) {
        kindOfPercent[at] = kind;
        at++;
      }
    }
    Path recording = options.recording();
    if (recording == null) {
      units =
          options.mix().stream()
              .map(kind -> RespWire.Unit.of(kind.commands(), options.dataBytes()))
              .toList();
      record = new LatencyRecord(options.mix().stream().map(LoadOptions.Kind::name).toList());
    } else {
      units = Recording.read(recording);
      record = new LatencyRecord(List.of("recording"));
    }
    selector = Selector.open();
  }

  void connect() throws IOException {
    InetSocketAddress address = new InetSocketAddress(options.host(), options.port());
    Path certificate = options.certificate();
    SSLContext tls = certificate == null ? null : TlsTransport.trusting(certificate);
    for (int i = 0; i < options.connectionCount(); i++) {
      connections.add(
          LoadConnection.open(
              address, tls, selector, wire(), random.split(), record, options.pipeline()));
    }
  }

  @Override
  public void close() throws IOException {
    for (LoadConnection connection : connections) {
      connection.close();
    }
    selector.close();
  }

  private Wire wire() {
    int max = LoadConnection.MAX_IN_FLIGHT;
    if (options.etcd()) {
      List<String> put = options.mix().getFirst().commands().getFirst();
      String authority = options.host() + ":" + options.port();
      return new EtcdWire(
          authority, put.get(1), put.get(2), options.dataBytes(), options.keyCount(), max);
    }
    return new RespWire(units, options.keyCount(), max);
  }

  /** Runs the load on the open connections and returns the result as JSON. */
  String run() throws IOException {
    beginNs = System.nanoTime();
    long fromNs = beginNs + (long) (options.warmUpSeconds() * NS_PER_SECOND);
    endNs =
        options.requestCount() > 0
            ? beginNs + Long.MAX_VALUE / 2
            : fromNs + (long) (options.measureSeconds() * NS_PER_SECOND);
    record.setWindow(fromNs, endNs);
    for (LoadConnection connection : connections) {
      refill(connection);
      connection.flush();
    }
    long nowNs = beginNs;
    while (!over(nowNs)) {
      turn(nowNs);
      nowNs = System.nanoTime();
    }
    for (LoadConnection connection : connections) {
      connection.abandon(nowNs);
    }
    // Those that were due and could not even be sent.
    while (options.openLoop() && intendedNs() < endNs) {
      record.unanswered(0, intendedNs(), nowNs);
      issued++;
    }
    return record.json(nowNs);
  }

  /** Each connection sends again as soon as it has its answers, like an independent client. */
  private void turn(long nowNs) throws IOException {
    if (options.openLoop()) {
      issueDue(nowNs);
    }
    await();
    for (SelectionKey key : selector.selectedKeys()) {
      LoadConnection connection = (LoadConnection) key.attachment();
      if (key.isReadable()) {
        connection.receive();
      }
      refill(connection);
      connection.flush();
    }
    selector.selectedKeys().clear();
  }

  private boolean over(long nowNs) {
    if (options.requestCount() > 0) {
      return issued == options.requestCount() && !waiting();
    }
    if (nowNs < endNs) {
      return false;
    }
    // Requests left in flight would take CPU time from the next measurement.
    boolean allSent = !options.openLoop() || intendedNs() >= endNs;
    return allSent && !waiting() || nowNs >= endNs + DRAIN_NS;
  }

  private boolean waiting() {
    for (LoadConnection connection : connections) {
      if (connection.inFlight() > 0) {
        return true;
      }
    }
    return false;
  }

  /** Sends each request whose time has come, in turn over the connections. */
  private void issueDue(long nowNs) {
    while (true) {
      long intendedNs = intendedNs();
      if (intendedNs > nowNs || intendedNs >= endNs) {
        return;
      }
      long pipelines = issued / options.pipeline();
      LoadConnection connection = connections.get((int) (pipelines % connections.size()));
      if (!connection.hasRoom()) {
        // It will leave late, and its latency counts from when it should have left.
        return;
      }
      send(connection, intendedNs);
      record.left(intendedNs, nowNs);
    }
  }

  /** The requests of a pipeline are due together. */
  private long intendedNs() {
    return beginNs + (long) ((issued - issued % options.pipeline()) * intervalNs);
  }

  private void refill(LoadConnection connection) {
    if (options.openLoop() || !options.sliding() && connection.inFlight() > 0) {
      return;
    }
    long nowNs = System.nanoTime();
    while (nowNs < endNs && connection.inFlight() < options.pipeline() && connection.hasRoom()) {
      if (options.requestCount() > 0 && issued == options.requestCount()) {
        return;
      }
      send(connection, nowNs);
    }
  }

  private void send(LoadConnection connection, long intendedNs) {
    int kind = options.mix().size() <= 1 ? 0 : kindOfPercent[random.nextInt(LoadOptions.PERCENT)];
    int unit = options.recording() == null ? kind : (int) (issued % units.size());
    connection.send(kind, unit, issued, intendedNs);
    issued++;
  }

  private boolean flushAll() throws IOException {
    boolean all = true;
    for (LoadConnection connection : connections) {
      all &= connection.flush();
    }
    return all;
  }

  private void await() throws IOException {
    if (!options.openLoop() || !flushAll() || System.nanoTime() >= endNs) {
      selector.select(SELECT_MS);
      return;
    }
    if (options.pipeline() > 1) {
      // Pipelines are far enough apart for the selector, which wakes less often than naps.
      selector.select(1);
      return;
    }
    // A selector waits for milliseconds at least; the next request is due in microseconds.
    if (selector.selectNow() == 0 && intendedNs() - System.nanoTime() > NAP_NS) {
      LockSupport.parkNanos(NAP_NS);
    }
  }
}
