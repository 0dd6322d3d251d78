package io.engramdb.node.hotkeys;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.shard.FeatureShard;
import java.util.List;

/** Registers {@code HOTKEYS}, {@code KEYSTATS} and {@code CLUSTER SLOT-STATS}. */
public final class HotKeysFeature implements ServerFeature {
  @Override
  public List<CommandFamily> install(Host host) {
    FeatureShard shard = host.shard();
    TrafficMeter traffic = new TrafficMeter(shard, host.scheduler(), host.process());
    SizeScanner sizes = new SizeScanner(shard, host.scheduler());
    SlotStats slotStats = new SlotStats(host.peers()::view, traffic, sizes);
    if (host.peers().isClusterEnabled()) {
      host.config()
          .followText(
              "cluster-slot-stats-enabled",
              value -> host.scheduler().execute(() -> slotStats.enable(value)));
    }
    host.metrics().sources().add(traffic);
    return List.of(new HotKeysCommands(traffic), new KeyStatsCommands(traffic, sizes), slotStats);
  }
}
