package io.engramdb.node.replication;

import static io.engramdb.node.replication.SourceLink.ascii;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.snapshot.rdb.RdbKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class KeyWriterTest {
  private final List<String> sentKeys = new ArrayList<>();
  private final KeyWriter writer =
      new KeyWriter(new Recorder(), new DatabaseMap(null, false), 0, new AtomicBoolean());

  @Test
  void anExpiredKeyIsSentBecauseALaterCommandMayExtendItsLife() throws IOException {
    writeSnapshot();
    assertEquals(List.of("expired", "living"), sentKeys);
    assertEquals(9000, writer.earliestExpiryMs());
  }

  @Test
  void aCopyWithoutLaterCommandsOmitsIt() throws IOException {
    writer.omitExpired();
    writeSnapshot();
    assertEquals(List.of("living"), sentKeys);
    assertEquals(1, writer.expired());
    assertEquals(11_000, writer.earliestExpiryMs());
  }

  private void writeSnapshot() throws IOException {
    writer.aux(ascii("ctime"), ascii("10"));
    writer.string(new RdbKey(0, ascii("expired"), 9000), ascii("v"));
    writer.beginHash(new RdbKey(0, ascii("living"), 12_000), 1, true);
    writer.field(ascii("f"), ascii("v"), 11_000);
    writer.endKey();
  }

  private final class Recorder implements CommandTarget {
    @Override
    public void sendOfKey(
        byte[] key, boolean mayLeaveOut, int database, long offset, byte[]... words) {
      sentKeys.add(new String(key, US_ASCII));
    }

    @Override
    public void sendEverywhere(int database, long offset, byte[]... words) {}

    @Override
    public void send(int database, long offset, byte[]... words) {}

    @Override
    public void sendTransaction(List<StreamPlayer.Command> commands, long offset) {}

    @Override
    public void sent(long offset, long selected) {}

    @Override
    public long sentOffset() {
      return 0;
    }
  }
}
