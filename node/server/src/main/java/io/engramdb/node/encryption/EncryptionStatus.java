package io.engramdb.node.encryption;

import io.engramdb.snapshot.objects.sealed.SealKey;
import java.util.List;
import java.util.stream.Stream;

/**
 * What INFO shows of encryption at rest. Keys are named by their ids.
 *
 * @param activeKey the key of new records; empty while they are not encrypted
 * @param neededKeys the keys of this member's files, and {@value #PLAINTEXT} if some have none
 * @param missingKeys those of them that have been removed from the key file
 * @param waitingFor the other members that delay {@link State#ON}
 * @param keyFileError why the key file cannot be read now; empty if it can
 */
public record EncryptionStatus(
    State state,
    String activeKey,
    List<String> neededKeys,
    List<String> missingKeys,
    List<String> waitingFor,
    String keyFileError) {
  public static final String PLAINTEXT = "plaintext";
  static final EncryptionStatus OFF = of(State.OFF);

  /** The state of the whole shard, as far as this member knows it. */
  public enum State {
    OFF,
    /** Some member may still hold plaintext. */
    PENDING,
    /** Some member still holds data under a key other than the first. */
    ROTATING,
    /** All members hold data under the first key only. */
    ON
  }

  static EncryptionStatus of(State state) {
    return new EncryptionStatus(state, "", List.of(), List.of(), List.of(), "");
  }

  static List<String> names(Stream<Long> ids) {
    return ids.map(id -> id == DataKeys.PLAINTEXT ? PLAINTEXT : SealKey.name(id)).sorted().toList();
  }
}
