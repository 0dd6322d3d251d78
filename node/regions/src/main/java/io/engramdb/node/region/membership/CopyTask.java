package io.engramdb.node.region.membership;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.rdb.SeedFilter;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.journal.JournalEffects;
import io.engramdb.node.region.link.PeerDialer;
import io.engramdb.node.replication.DatabaseMap;
import io.engramdb.node.replication.KeyWriter;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.SourceLink;
import io.engramdb.node.resharding.CommandSpool;
import io.engramdb.node.resharding.LargeStreamWriter;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to copy slots from a member, on a thread of its own. The keys, journals and marks of
 * a slot come from one export, so different slots may come from different shards and members.
 *
 * @param attempt chooses among the source's addresses
 */
record CopyTask(CopyTarget target, PeerDialer dialer, Region own, Region source, int attempt) {
  private static final Logger LOG = LoggerFactory.getLogger(CopyTask.class);
  private static final byte[] JOURNAL_FIELD = SourceLink.ascii(JournalEffects.AUX_FIELD);

  void run(SlotSet missing, CompletableFuture<Void> done) {
    try (RespClient client = dialer.connect(own, source, attempt)) {
      target.deleteKeys(missing);
      SlotSet left = missing;
      while (!left.isEmpty()) {
        RemoteExport export = RemoteExport.open(client, left);
        load(export);
        left = left.minus(export.slots());
      }
      done.complete(null);
    } catch (IOException | RuntimeException e) {
      done.completeExceptionally(
          Membership.tryAgain("cannot copy from " + source.name() + ": " + e.getMessage()));
      if (e instanceof RuntimeException unexpected) {
        Invariant.passOn(unexpected);
        LOG.error("The copy from {} failed", source, unexpected);
      }
    }
  }

  private void load(RemoteExport export) throws IOException {
    try (CommandSpool entries = new CommandSpool(target.directory());
        CommandSpool claims = new CommandSpool(target.directory())) {
      KeyWriter keys = new KeyWriter(target, new DatabaseMap(null, false), 0, new AtomicBoolean());
      keys.copyStreamsExactly(
          new LargeStreamWriter(entries, claims, words -> target.send(keys.database(), 0, words)));
      // Expired keys are copied too, because an earlier extension may still arrive.
      SeedFilter filter = new SeedFilter(List.of(keys), Integer.MAX_VALUE, 0);
      filter.onAux(
          (name, value) -> {
            if (Arrays.equals(name, JOURNAL_FIELD)) {
              target.addJournalRow(value);
            }
          });
      target.begin(export.slots());
      RdbReader.of(export, RdbLimits.DEFAULT, ModulePolicy.FAIL)
          .acceptModules(_ -> true)
          .read(filter);
      target.finish();
      LOG.info("Copied {} keys of the slots {} from {}", keys.keys(), export.slots(), source);
    }
  }
}
