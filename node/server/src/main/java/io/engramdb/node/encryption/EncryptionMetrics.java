package io.engramdb.node.encryption;

import io.engramdb.node.admin.StatusSource;
import io.engramdb.node.admin.v1.MemberStatus;
import java.util.List;
import java.util.Locale;

/** INFO encryption, and the same in Prometheus and the member's status. */
public record EncryptionMetrics(DataKeys keys) implements StatusSource {
  @Override
  public String section() {
    return "encryption";
  }

  @Override
  public void report(Sink sink) {
    EncryptionStatus status = keys.status();
    sink.text(
        "state", "off, pending, rotating or on", status.state().name().toLowerCase(Locale.ROOT));
    if (keys.isEnabled()) {
      String active = status.activeKey();
      sink.text("active_key", "The key of new records", active.isEmpty() ? "none" : active);
      sink.text("needed_keys", "The keys of this member's files", join(status.neededKeys()));
      sink.text("missing_keys", "Needed keys that the key file lacks", join(status.missingKeys()));
      sink.text("waiting_for", "Members that delay a rotation", join(status.waitingFor()));
      sink.gauge(
          "key_file_ok",
          "1 if the key file is valid and has all needed keys",
          status.keyFileError().isEmpty() && status.missingKeys().isEmpty() ? 1 : 0);
    }
  }

  @Override
  public void describe(MemberStatus.Builder member) {
    if (keys.isEnabled()) {
      EncryptionStatus status = keys.status();
      member
          .getEncryptionBuilder()
          .setState(status.state().name().toLowerCase(Locale.ROOT))
          .setActiveKey(status.activeKey())
          .addAllWaitingFor(status.waitingFor())
          .addAllMissingKeys(status.missingKeys())
          .setKeyFileError(status.keyFileError());
    }
  }

  private static String join(List<String> names) {
    return String.join(",", names);
  }

  @Override
  public void reset() {}
}
