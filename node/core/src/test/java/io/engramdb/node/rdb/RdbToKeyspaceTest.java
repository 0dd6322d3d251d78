package io.engramdb.node.rdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyspaceValidator;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbRefusal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RdbToKeyspaceTest {
  private final Keyspaces keyspaces = new Keyspaces(2, null);

  private RdbToKeyspace loader(long maxSizeBytes) {
    return new RdbToKeyspace(keyspaces, new ValueLimits(), maxSizeBytes);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 4, 5, 3_000, 70_000})
  void whatIsLoadedTogetherIsAsIfItHadBeenPutOneByOne(int keys) throws IOException {
    RdbToKeyspace loader = loader(Long.MAX_VALUE);
    for (int i = 0; i < keys; i++) {
      long expireAtMs = i % 3 == 0 ? i : RdbKey.NO_EXPIRY;
      loader.string(new RdbKey(i % 2, bytes("key" + i), expireAtMs), bytes("value" + i));
    }
    loader.end();
    keyspaces.endCommand();
    KeyspaceValidator.validate(keyspaces);
    assertEquals(keys, loader.keys());
    assertEquals(keys, keyspaces.keyCount());
    for (int i = 0; i < keys; i++) {
      Entry entry = keyspaces.database(i % 2).inspect(bytes("key" + i));
      assertNotNull(entry, "key" + i);
      assertEquals("value" + i, new String(((StringValue) entry.value()).array()));
      long expireAtMs = i % 3 == 0 ? i : Entry.NO_EXPIRY;
      assertEquals(expireAtMs, keyspaces.database(i % 2).expireAtMs(entry));
    }
  }

  @Test
  void aKeyThatIsThereTwiceIsRefused() throws IOException {
    RdbToKeyspace loader = loader(Long.MAX_VALUE);
    loader.string(new RdbKey(0, bytes("key"), 1), bytes("first"));
    loader.string(new RdbKey(1, bytes("key"), RdbKey.NO_EXPIRY), bytes("elsewhere"));
    loader.string(new RdbKey(0, bytes("key"), RdbKey.NO_EXPIRY), bytes("second"));
    assertThrows(RdbRefusal.class, loader::end);
  }

  @Test
  void fewKeysMayBeTooMuchToo() throws IOException {
    RdbToKeyspace loader = loader(1_000);
    loader.string(new RdbKey(0, bytes("key"), RdbKey.NO_EXPIRY), new byte[2_000]);
    assertThrows(RdbRefusal.class, loader::end);
  }
}
