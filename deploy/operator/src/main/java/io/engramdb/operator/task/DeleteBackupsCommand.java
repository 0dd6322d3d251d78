package io.engramdb.operator.task;

import io.engramdb.node.config.StorageNames;
import io.engramdb.node.restore.RemovedShards;
import io.engramdb.snapshot.archive.LogArchive;
import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.ObjectStores;
import io.engramdb.snapshot.store.SnapshotSeries;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/**
 * Deletes the daily snapshots and archived logs of shards. Manual snapshots and other clusters'
 * objects stay.
 */
@CommandLine.Command(name = "delete-backups", hidden = true)
public final class DeleteBackupsCommand implements Callable<Integer> {
  @CommandLine.Parameters(index = "0")
  String store = "";

  @CommandLine.Parameters(index = "1..*")
  Map<String, String> shardIdsByFolder = new LinkedHashMap<>();

  @Override
  public Integer call() throws IOException {
    for (Map.Entry<String, String> shard : shardIdsByFolder.entrySet()) {
      StoreUrl folder = StoreUrl.parse(store).child(shard.getKey());
      try (ObjectStore objects = ObjectStores.open(folder)) {
        for (String series : List.of(SnapshotSeries.AUTOMATIC.folder() + "/", LogArchive.FOLDER)) {
          objects.each(
              series + StorageNames.uuidOf(shard.getValue()) + "/",
              "",
              object -> {
                objects.delete(object.name());
                return true;
              });
        }
      }
      RemovedShards.unmarkIfEmpty(folder);
    }
    return 0;
  }
}
