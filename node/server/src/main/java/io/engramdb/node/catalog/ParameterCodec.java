package io.engramdb.node.catalog;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Parameter;
import io.engramdb.node.peer.ClusterCipher;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Converts parameter values to and from their form in the catalog. Secrets are encrypted, because
 * the log and snapshots end up in backups. CONFIG SET accepts none without a cluster secret.
 */
record ParameterCodec(ConfigTable table, @Nullable ClusterCipher cipher) {

  /** Starts with a blank, which no canonical secret does. */
  private static final String ENCRYPTED = " aes-gcm ";

  String encode(String name, String value) {
    if (cipher == null || !isSecret(name)) {
      return value;
    }
    return ENCRYPTED
        + HexFormat.of().formatHex(cipher.encrypt(value.getBytes(StandardCharsets.UTF_8)));
  }

  String decode(String name, String stored) throws ConfigException {
    if (!isSecret(name) || !stored.startsWith(ENCRYPTED)) {
      return stored;
    }
    byte[] encrypted = HexFormat.of().parseHex(stored.substring(ENCRYPTED.length()));
    byte[] plain = cipher == null ? null : cipher.decrypt(encrypted);
    if (plain == null) {
      throw new ConfigException("it was stored with another cluster-secret-file; set it again");
    }
    return new String(plain, StandardCharsets.UTF_8);
  }

  private boolean isSecret(String name) {
    Parameter parameter = table.find(name);
    return parameter != null && parameter.type().isSecret();
  }
}
