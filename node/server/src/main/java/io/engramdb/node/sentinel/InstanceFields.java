package io.engramdb.node.sentinel;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.sentinel.SentinelView.Instance;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The fields that Redis 7.2 Sentinel reports for an instance, in its order. Those that describe
 * Sentinel's own monitoring are constants.
 */
final class InstanceFields {

  private final Map<String, Object> fields = new LinkedHashMap<>();

  private InstanceFields(SentinelView view, Instance instance, String name, String role) {
    String down = role.equals("master") ? "s_down,o_down," : "s_down,";
    put("name", name);
    put("ip", instance.address().host());
    put("port", instance.address().port());
    put("runid", instance.id());
    put("flags", instance.up() ? role : down + role + ",disconnected");
    put("link-pending-commands", 0);
    put("link-refcount", 1);
    put("last-ping-sent", 0);
    put("last-ok-ping-reply", 0);
    put("last-ping-reply", 0);
    put("down-after-milliseconds", view.electionTimeoutMs());
    if (!role.equals("sentinel")) {
      put("info-refresh", 0);
      put("role-reported", role);
      put("role-reported-time", 0);
    }
  }

  static InstanceFields ofMaster(SentinelView view, Instance master, boolean onSentinelPort) {
    return new InstanceFields(view, master, view.name(), "master")
        .put("config-epoch", view.cluster().ownShard().epoch())
        .put("num-slaves", view.replicas().size())
        .put("num-other-sentinels", view.sentinels(onSentinelPort).size())
        .put("quorum", view.quorum())
        .put("failover-timeout", 180_000)
        .put("parallel-syncs", 1);
  }

  static InstanceFields ofReplica(SentinelView view, Instance replica) {
    Endpoint master = view.masterAddress();
    return new InstanceFields(view, replica, replicaName(replica), "slave")
        .put("master-link-down-time", 0)
        .put("master-link-status", master != null && replica.up() ? "ok" : "err")
        .put("master-host", master == null ? "?" : master.host())
        .put("master-port", master == null ? 0 : master.port())
        .put("slave-priority", 100)
        .put("slave-repl-offset", 0)
        .put("replica-announced", 1);
  }

  static String replicaName(Instance replica) {
    String host = replica.address().host();
    return (host.contains(":") ? "[" + host + "]" : host) + ':' + replica.address().port();
  }

  static InstanceFields ofSentinel(SentinelView view, Instance sentinel) {
    return new InstanceFields(view, sentinel, sentinel.id(), "sentinel")
        .put("last-hello-message", 0)
        .put("voted-leader", "?")
        .put("voted-leader-epoch", 0);
  }

  private InstanceFields put(String name, Object value) {
    fields.put(name, value);
    return this;
  }

  void write(ReplyWriter reply) {
    reply.map(fields.size());
    fields.forEach(
        (name, value) -> {
          reply.bulk(name);
          reply.bulk(value.toString());
        });
  }
}
