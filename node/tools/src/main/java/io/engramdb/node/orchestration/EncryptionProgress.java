package io.engramdb.node.orchestration;

import com.fasterxml.jackson.annotation.JsonValue;
import io.engramdb.node.admin.v1.EncryptionStatus;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How far encryption at rest is in force in a cluster.
 *
 * @param key the id of the key for new data, if all members that answered use the same
 * @param waitingFor the members that keep the state from being {@code on}
 * @param missingKeys keys that some member needs and its key file lacks
 */
public record EncryptionProgress(
    State state, @Nullable String key, List<String> waitingFor, List<String> missingKeys) {

  /** The weakest member determines the state. */
  public enum State {
    OFF,
    /** Some member has no key, or still has plaintext. */
    PENDING,
    /** Everything is encrypted, but older keys are still needed. */
    ROTATING,
    /** Members that are not up may have plaintext, or need older keys. */
    UNKNOWN,
    ON;

    @JsonValue
    public String id() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static EncryptionProgress of(ObservedCluster cluster) {
    List<ObservedMember> members =
        cluster.shards().stream().flatMap(shard -> shard.members().stream()).toList();
    List<ObservedMember> servers =
        members.stream()
            .filter(member -> member.up() && member.status() != null)
            .filter(member -> member.info().getRole() != MemberRole.LOG_VOTER)
            .toList();
    List<MemberStatus> answers = servers.stream().map(ObservedMember::answer).toList();
    if (answers.stream().noneMatch(MemberStatus::hasEncryption)) {
      return new EncryptionProgress(
          answers.isEmpty() ? State.UNKNOWN : State.OFF, null, List.of(), List.of());
    }
    List<EncryptionStatus> all = answers.stream().map(MemberStatus::getEncryption).toList();
    List<String> keys = all.stream().map(EncryptionStatus::getActiveKey).distinct().toList();
    List<String> waitingFor =
        Stream.concat(
                members.stream().filter(EncryptionProgress::delays).map(ObservedMember::name),
                all.stream().flatMap(each -> each.getWaitingForList().stream()))
            .distinct()
            .toList();
    State state;
    if (all.stream().anyMatch(EncryptionProgress::hasPlaintext)) {
      state = State.PENDING;
    } else if (keys.size() > 1 || !all.stream().allMatch(EncryptionProgress::isDone)) {
      state = State.ROTATING;
    } else {
      state = waitingFor.isEmpty() && cluster.unknownSlots().isEmpty() ? State.ON : State.UNKNOWN;
    }
    return new EncryptionProgress(
        state,
        keys.size() == 1 && !keys.getFirst().isEmpty() ? keys.getFirst() : null,
        waitingFor,
        all.stream().flatMap(each -> each.getMissingKeysList().stream()).distinct().toList());
  }

  private static boolean delays(ObservedMember member) {
    EncryptionStatus status = member.answer().getEncryption();
    return !member.up()
        || (member.info().getRole() != MemberRole.LOG_VOTER
            && !isDone(status)
            && status.getWaitingForCount() == 0);
  }

  public static boolean isDone(EncryptionStatus member) {
    return member.getState().equals(State.ON.id());
  }

  /** Also true for the empty status of a member without a key. */
  public static boolean hasPlaintext(EncryptionStatus member) {
    return !isDone(member) && !member.getState().equals(State.ROTATING.id());
  }

  /** Describes the state in one line. */
  public String text() {
    String summary =
        switch (state) {
          case OFF -> "off";
          case PENDING -> "being switched on, plaintext remains";
          case ROTATING -> "on, a key rotation is unfinished, keep the old keys";
          case UNKNOWN -> key == null ? "unknown" : "on with key " + key + " where members are up";
          case ON -> "on with key " + key + ", no other key is needed";
        };
    return summary
        + (waitingFor.isEmpty() ? "" : "; waiting for " + String.join(", ", waitingFor))
        + (missingKeys.isEmpty() ? "" : "; a key file lacks " + String.join(", ", missingKeys));
  }
}
