package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.checkpoint.RetentionPin;
import io.engramdb.node.net.LocalEndpoint;
import io.engramdb.node.proxy.ReceiptScan.Search;
import io.engramdb.node.shard.EffectReader;
import io.engramdb.node.shard.Provenance;
import io.engramdb.node.shard.RecordBatches;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The stored form of receipts, as the scan and the other readers of the log see it. */
@NullMarked
class StoredReceiptsTest {
  private static final String ONE = "COMPLETE [0 REPLY 0 :1, 1 REPLY 7 set*0]";

  private final List<byte[]> records;

  StoredReceiptsTest() throws IOException {
    try (InputStream in =
        requireNonNull(StoredReceiptsTest.class.getResourceAsStream("/receipt-records.txt"))) {
      records =
          Replies.text(in.readAllBytes())
              .lines()
              .filter(line -> !line.startsWith("#"))
              .map(HexFormat.of()::parseHex)
              .toList();
    }
  }

  private static Search search(String secret, long mark) {
    return new Search(new ReceiptPromise(secret, 1, "", mark));
  }

  private List<String> scan(long limitBytes, Search... searches) throws IOException {
    new ReceiptScan(new ListedLog(records), limitBytes).run(List.of(searches), records.size() - 1L);
    return Stream.of(searches)
        .map(each -> each.result + " " + each.receipts.stream().map(this::describe).toList())
        .toList();
  }

  private String describe(Receipt receipt) {
    String content = Replies.text(receipt.settings()) + Replies.text(receipt.reply());
    return (receipt.number() + " " + receipt.kind() + " " + receipt.attempt() + " " + content)
        .strip();
  }

  @Test
  void onePassFindsTheReceiptsOfCompleteBatches() throws IOException {
    assertEquals(
        List.of(ONE, "COMPLETE [0 REPLY_LOST 0, 1 INCOMPLETE 0]", "COMPLETE []"),
        scan(1 << 20, search("one", -1), search("two", -1), search("three", -1)));
  }

  @Test
  void aMarkMayLieWithinABatchButNotOutsideTheLog() throws IOException {
    assertEquals(
        List.of("COMPLETE []", "UNKNOWN []", "UNKNOWN []"),
        scan(1 << 20, search("one", 2), search("two", -2), search("three", 4)));
  }

  @Test
  void aLinkWaitsForTheNextPassUnlessItAloneIsTooLarge() throws IOException {
    assertEquals(List.of(ONE, "POSTPONED []"), scan(450, search("one", -1), search("two", -1)));
    assertEquals(List.of("UNKNOWN []"), scan(200, search("one", -1)));
  }

  @Test
  void thePinKeepsFifteenSecondsWhileThereAreLinks() throws Exception {
    try (LocalEndpoint node = new LocalEndpoint()) {
      AtomicLong index = new AtomicLong();
      List<RetentionPin> pins = new ArrayList<>();
      ReceiptLog log =
          new ReceiptLog(
              new ReceiptLog.Parts(
                  new ListedLog(records),
                  index::get,
                  () -> 1,
                  () -> null,
                  pins::add,
                  Runnable::run,
                  () -> true,
                  false),
              node.shard());
      log.heartbeat(false);
      assertEquals(List.of(), pins);
      while (index.incrementAndGet() <= 20) {
        log.heartbeat(true);
      }
      assertEquals(5, pins.getFirst().index());
      for (int second = 0; second <= 15; second++) {
        log.heartbeat(false);
      }
      assertEquals(Long.MAX_VALUE, pins.getFirst().index());
    }
  }

  @Test
  void otherReadersSeeOnlyTheEffects() {
    EffectReader reader = new EffectReader();
    RecordBatches batches = new RecordBatches();
    List<List<String>> read = new ArrayList<>();
    List<String> indexed = new ArrayList<>();
    for (byte[] record : records) {
      for (List<EffectReader.Effect> batch : reader.read(1, record)) {
        read.add(batch.stream().map(effect -> Replies.text(effect.words()[1])).toList());
      }
      int count = batches.read(1, record) ? batches.count() : 0;
      for (int i = 0; i < count; i++) {
        assertEquals(Provenance.Cause.CLIENT, batches.cause(i));
        indexed.add(batches.select(i).text(1));
      }
    }
    assertEquals("[[a], [b], [a, c], [d]]", read.toString());
    assertEquals(List.of("a", "b", "a", "c", "d"), indexed);
  }
}
