package io.engramdb.node.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.peer.ClusterCipher;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ParameterCodecTest {
  private static final String KEYS = "iam-access-keys";

  private static ParameterCodec codec(String secret) {
    return new ParameterCodec(ConfigTable.standard(), new ClusterCipher(secret));
  }

  @Test
  void secretsAreReadableOnlyWithTheClusterSecret() throws ConfigException {
    String stored = codec("right").encode(KEYS, "ID:secret");
    assertEquals("ID:secret", codec("right").decode(KEYS, stored));
    assertThrows(ConfigException.class, () -> codec("wrong").decode(KEYS, stored));
  }

  @Test
  void plainValuesStayReadable() throws ConfigException {
    assertEquals("30", codec("right").encode("timeout", "30"));
    assertEquals("ID:secret", codec("right").decode(KEYS, "ID:secret"));
  }
}
