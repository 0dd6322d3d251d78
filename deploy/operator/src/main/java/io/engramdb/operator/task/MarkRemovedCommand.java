package io.engramdb.operator.task;

import io.engramdb.node.restore.RemovedShards;
import io.engramdb.snapshot.objects.StoreUrl;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/** Marks the folders of removed shards, so that restores of later states skip them. */
@CommandLine.Command(name = "mark-removed", hidden = true)
public final class MarkRemovedCommand implements Callable<Integer> {
  @CommandLine.Parameters(index = "0")
  String store = "";

  @CommandLine.Parameters(index = "1..*")
  Map<String, Long> drainedMsByFolder = new LinkedHashMap<>();

  @Override
  public Integer call() throws IOException {
    for (Map.Entry<String, Long> shard : drainedMsByFolder.entrySet()) {
      RemovedShards.mark(StoreUrl.parse(store).child(shard.getKey()), shard.getValue());
    }
    return 0;
  }
}
