package io.engramdb.node.changes;

import io.engramdb.node.base.Sha256;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.extension.ServerFeature;
import java.util.List;

/** Registers the {@code CHANGES} commands and the calls that serve them. */
public final class ChangesFeature implements ServerFeature {
  @Override
  public List<CommandFamily> install(Host host) {
    ShardService service = new ShardService(host);
    host.memberMessages().serve(ShardService.CALL, request -> service.handle(request.body()));
    host.clusterMessages().serve(ShardService.CALL, request -> service.handle(request.body()));
    host.onStop(service::close);
    host.shard().limits().awaitedReaders = new DrainWait(host, service.pins());
    if (!host.isSnapshotter()) {
      Retention.install(host);
    }
    ChangesMetrics metrics = new ChangesMetrics(service, host.durable()::appliedInOrder);
    host.metrics().sources().add(metrics);
    String digest = Sha256.hex(host.config().configuration().text("cluster-id"));
    long cluster = Long.parseUnsignedLong(digest, 0, 16, 16);
    ShardCalls calls = new ShardCalls(host, service);
    return List.of(new ChangesCommands(new ChangesNode(host, cluster, calls, metrics)));
  }
}
