package io.engramdb.node.encryption;

import io.engramdb.node.peer.MessageType;
import io.engramdb.node.peer.v1.KeyReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The newest {@code KeyReport} of each other member of the shard. One thread. */
final class KeyReports {
  static final MessageType<KeyReport> TYPE = new MessageType<>("key.report", KeyReport.parser());

  /** A member without a key sends nothing, so an old report proves nothing about its keys. */
  private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(3);

  private record Received(KeyReport report, long atNs) {}

  private final LongSupplier nanoTime;
  private final Map<String, Received> newest = new HashMap<>();

  KeyReports(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  void add(String member, KeyReport report) {
    newest.put(member, new Received(report, nanoTime.getAsLong()));
  }

  @Nullable KeyReport last(String member) {
    Received received = newest.get(member);
    return received == null ? null : received.report();
  }

  @Nullable KeyReport fresh(@Nullable String member) {
    Received received = newest.get(member);
    return received != null && nanoTime.getAsLong() - received.atNs() < FRESH_NS
        ? received.report()
        : null;
  }

  /**
   * The members that keep a shard from switching to a key. Each must list it first, because members
   * with different first keys would rotate again at every failover.
   *
   * @param urgent whether the active key has left the key file, so that waiting risks data: then
   *     only a running member that lacks the new key counts
   */
  List<String> objectors(List<String> replayers, long keyId, boolean urgent) {
    return replayers.stream().filter(member -> objects(fresh(member), keyId, urgent)).toList();
  }

  private static boolean objects(@Nullable KeyReport report, long keyId, boolean urgent) {
    if (report == null) {
      return !urgent;
    }
    int position = report.getKeysList().indexOf(keyId);
    return urgent ? position < 0 : position != 0;
  }

  /** The members that may hold data which is not under the state's key. */
  List<String> unfinished(List<String> members, KeyMarker state) {
    return members.stream().filter(member -> !isFinished(member, state)).toList();
  }

  private boolean isFinished(String member, KeyMarker state) {
    // Once the shard is finished, a member counts only if it reports old data itself.
    KeyReport report = state.complete() ? fresh(member) : last(member);
    if (report == null) {
      return state.complete();
    }
    boolean current = report.getActiveKey() == state.keyId();
    return state.complete() ? !(current && report.getStaleLog()) : current && report.getClean();
  }
}
