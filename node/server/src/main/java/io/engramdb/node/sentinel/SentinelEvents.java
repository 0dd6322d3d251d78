package io.engramdb.node.sentinel;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.sentinel.SentinelView.Instance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Derives the events of Redis 7.2 Sentinel from successive views of a shard. A failover is reported
 * when it is over, with the sequence of the Sentinel that would have led it.
 */
final class SentinelEvents {

  static final String SWITCH_MASTER = "+switch-master";

  /** A new primary needs two election timeouts to tell which members are down. */
  private static final int SETTLE_TIMEOUTS = 3;

  private final boolean onSentinelPort;
  private final BiConsumer<String, String> publish;

  /** Whether each announced instance was last reported as up, by node id. */
  private final Map<String, Boolean> replicas = new HashMap<>();

  private final Map<String, Boolean> sentinels = new HashMap<>();
  private @Nullable Instance master;
  private boolean masterDown;
  private long masterSeenMs;
  private long settledAtMs = Long.MIN_VALUE;

  /** The id of the former master, until it is known to be up as a replica. */
  private @Nullable String converting;

  /**
   * Creates the events for one kind of port, whose Sentinels they name.
   *
   * @param publish receives the channel and the payload
   */
  SentinelEvents(boolean onSentinelPort, BiConsumer<String, String> publish) {
    this.onSentinelPort = onSentinelPort;
    this.publish = publish;
  }

  /** Whether any master has been reported. */
  boolean knowsMaster() {
    return master != null;
  }

  /** Whether the view has a live master other than the reported one. */
  boolean isFailover(SentinelView view) {
    Instance current = view.master();
    return master != null && current != null && current.up() && !current.id().equals(master.id());
  }

  /**
   * Publishes what has changed since the previous view.
   *
   * @param unplanned whether a failover, if the view shows one, followed the loss of the primary
   * @param nowMs a monotonic clock
   */
  void update(SentinelView view, boolean unplanned, long nowMs) {
    Instance old = master;
    Instance current = view.master();
    boolean live = current != null && current.up();
    if (old != null && (!live || isFailover(view))) {
      settledAtMs = nowMs + SETTLE_TIMEOUTS * view.electionTimeoutMs();
      // A planned transfer also leaves the shard without a primary, but only briefly.
      if (live ? unplanned : nowMs - masterSeenMs >= view.electionTimeoutMs()) {
        reportMasterDown(view, old);
      }
    }
    if (current == null || !live) {
      return;
    }
    if (old != null && isFailover(view)) {
      reportFailover(view, old, current);
    } else if (old != null && masterDown) {
      publish.accept("-sdown", describeMaster(view, old));
      publish.accept("-odown", describeMaster(view, old));
    }
    if (old == null || !old.address().equals(current.address())) {
      Endpoint from = (old == null ? current : old).address();
      publish.accept(SWITCH_MASTER, view.name() + ' ' + text(from) + ' ' + text(current.address()));
      replicas.clear();
    }
    master = current;
    masterDown = false;
    masterSeenMs = nowMs;
    reportMembers(view, current, nowMs >= settledAtMs);
  }

  private void reportMasterDown(SentinelView view, Instance lost) {
    if (!masterDown) {
      masterDown = true;
      String details = describeMaster(view, lost);
      publish.accept("+sdown", details);
      publish.accept("+odown", details + " #quorum " + view.quorum() + '/' + view.quorum());
    }
  }

  private void reportFailover(SentinelView view, Instance old, Instance promoted) {
    String oldMaster = describeMaster(view, old);
    String selected = describe("slave", view, promoted, old);
    long epoch = view.cluster().ownShard().epoch();
    publish.accept("+new-epoch", Long.toString(epoch));
    publish.accept("+try-failover", oldMaster);
    publish.accept("+vote-for-leader", promoted.id() + ' ' + epoch);
    publish.accept("+elected-leader", oldMaster);
    publish.accept("+failover-state-select-slave", oldMaster);
    publish.accept("+selected-slave", selected);
    publish.accept("+failover-state-send-slaveof-noone", selected);
    publish.accept("+failover-state-wait-promotion", selected);
    publish.accept("+promoted-slave", selected);
    publish.accept("+failover-state-reconf-slaves", oldMaster);
    for (Instance replica : view.replicas()) {
      if (!replica.id().equals(old.id()) && replicas.getOrDefault(replica.id(), false)) {
        String details = describe("slave", view, replica, old);
        publish.accept("+slave-reconf-sent", details);
        publish.accept("+slave-reconf-inprog", details);
        publish.accept("+slave-reconf-done", details);
      }
    }
    if (masterDown) {
      publish.accept("-odown", oldMaster);
    }
    publish.accept("+failover-end", oldMaster);
    converting = old.id();
  }

  private void reportMembers(SentinelView view, Instance current, boolean settled) {
    report("slave", view, view.replicas(), replicas, current, settled);
    report("sentinel", view, view.sentinels(onSentinelPort), sentinels, current, settled);
    for (Instance replica : view.replicas()) {
      if (settled && replica.up() && replica.id().equals(converting)) {
        converting = null;
        publish.accept("+convert-to-slave", describe("slave", view, replica, current));
      }
    }
  }

  /** Announces new instances and, once the failure detector has settled, changes of health. */
  private void report(
      String type,
      SentinelView view,
      List<Instance> instances,
      Map<String, Boolean> reported,
      Instance current,
      boolean settled) {
    reported.keySet().retainAll(instances.stream().map(Instance::id).toList());
    for (Instance instance : instances) {
      Boolean wasUp = reported.putIfAbsent(instance.id(), true);
      if (wasUp == null) {
        publish.accept('+' + type, describe(type, view, instance, current));
      } else if (settled && wasUp != instance.up()) {
        reported.put(instance.id(), instance.up());
        publish.accept(wasUp ? "+sdown" : "-sdown", describe(type, view, instance, current));
      }
    }
  }

  private static String describeMaster(SentinelView view, Instance instance) {
    return "master " + view.name() + ' ' + text(instance.address());
  }

  private static String describe(String type, SentinelView view, Instance instance, Instance of) {
    String name = type.equals("slave") ? InstanceFields.replicaName(instance) : instance.id();
    return String.join(
        " ", type, name, text(instance.address()), "@", view.name(), text(of.address()));
  }

  private static String text(Endpoint address) {
    return address.host() + ' ' + address.port();
  }
}
