package io.engramdb.node.cli;

import io.engramdb.node.restore.ShardStores;
import io.engramdb.node.restore.StoreRoot;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** What the commands about snapshots have in common: a store. */
final class SnapshotOptions {

  @Spec(Spec.Target.MIXEE)
  CommandSpec spec;

  @Parameters(
      index = "0",
      paramLabel = "STORE",
      description = {
        "s3://bucket/prefix or file:/directory; options behind a question mark:",
        "key-file=FILE seals with a key of 64 hexadecimal digits; for S3 endpoint, region,"
            + " path-style, sse, kms-key, storage-class, checksum, attempt-timeout-ms"
      })
  String store = "";

  @Mixin DataKeyOption key;

  /** What is done with a store. */
  interface Work {
    int with(SnapshotStore store) throws IOException, CliException;
  }

  /** Runs it; a store's failure is one line. */
  int run(Work work) throws CliException {
    List<StoreUrl> shards = stores(false);
    if (shards.size() > 1) {
      throw new CliException(
          "%s is the store of %d shards; name one of them: %s"
              .formatted(url(spec, store), shards.size(), shards.getFirst()));
    }
    return run(shards.getFirst(), work);
  }

  /** The same for each shard, if it is the store of several; the worst exit code counts. */
  int runEach(Work work) throws CliException {
    int worst = ExitCode.OK;
    for (StoreUrl each : stores(true)) {
      worst = Math.max(worst, run(each, work));
    }
    return worst;
  }

  StoreUrl root() {
    return url(spec, store).withDataKey(key.file);
  }

  private List<StoreUrl> stores(boolean includingRoot) throws CliException {
    try {
      StoreUrl url = root();
      return includingRoot ? StoreRoot.storesToList(url) : ShardStores.of(url);
    } catch (IOException e) {
      throw new CliException(String.valueOf(e.getMessage()), e);
    }
  }

  private static int run(StoreUrl url, Work work) throws CliException {
    try (SnapshotStore open = SnapshotStore.open(url)) {
      return work.with(open);
    } catch (IOException e) {
      throw new CliException(String.valueOf(e.getMessage()), e);
    }
  }

  /** An address; a wrong one is wrong use. */
  static StoreUrl url(CommandSpec spec, String text) {
    try {
      return StoreUrl.parse(text);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }
}
