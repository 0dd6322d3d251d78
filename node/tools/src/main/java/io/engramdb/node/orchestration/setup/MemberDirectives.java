package io.engramdb.node.orchestration.setup;

import io.engramdb.node.base.MemorySizing;
import io.engramdb.node.base.Sha256;
import io.engramdb.node.config.ConfigWords;
import io.engramdb.node.config.MemberSetting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the text of a member's configuration file. A later line overrides an earlier one. */
public final class MemberDirectives {
  private final StringBuilder text = new StringBuilder();

  public MemberDirectives(String comment) {
    line("#", comment);
  }

  /** Sets the {@code maxmemory} that suits a heap. */
  public MemberDirectives maxMemory(long heapBytes, boolean hasFlashTier) {
    return set("maxmemory", MemorySizing.maxMemoryBytes(heapBytes, hasFlashTier));
  }

  public MemberDirectives identity(
      String clusterId, String shardId, MemberSetting self, List<MemberSetting> members) {
    set("node-name", self.name());
    set("availability-zone", self.zone());
    set("cluster-id", clusterId);
    set("shard-id", shardId);
    members.forEach(member -> line("shard-member", member.toString()));
    return this;
  }

  /** Sets the slots that the shard starts with, and the log addresses of other shards. */
  public MemberDirectives sharding(String initialSlots, List<MemberSetting.HostPort> peers) {
    set("cluster-slots", initialSlots);
    peers.forEach(peer -> set("cluster-peers", peer));
    return this;
  }

  public MemberDirectives tls(Path certificate, Path key, Path authority, Path secret) {
    return set("tls-cert-file", certificate)
        .set("tls-key-file", key)
        .set("tls-ca-cert-file", authority)
        .set("tls-auth-clients", "no")
        .set("tls-cluster", "yes")
        .set("cluster-secret-file", secret);
  }

  /** Sets the certificate for clients only, and asks for none of theirs. */
  public MemberDirectives certificate(Path certificate, Path key) {
    return set("tls-cert-file", certificate).set("tls-key-file", key).set("tls-auth-clients", "no");
  }

  public MemberDirectives clientPort(int port, boolean tls) {
    return set("port", tls ? 0 : port).set("tls-port", tls ? port : 0);
  }

  /** Makes a user with all permissions the only one. Without a name it sets {@code requirepass}. */
  public MemberDirectives login(@Nullable String user, String password) {
    if (user == null) {
      return set("requirepass", password);
    }
    if (!user.equals("default")) {
      line("user", "default off");
    }
    return line("user", ConfigWords.quote(user) + " on #" + Sha256.hex(password) + " ~* &* +@all");
  }

  /** Adds nothing for port 0. */
  public MemberDirectives optionalPort(String name, int port) {
    return port == 0 ? this : set(name, port);
  }

  /** Adds a directive, and quotes its value if necessary. */
  public MemberDirectives set(String name, Object value) {
    return line(name, ConfigWords.quote(value.toString()));
  }

  public MemberDirectives setAll(Map<String, String> directives) {
    directives.forEach(this::set);
    return this;
  }

  public String text() {
    return text.toString();
  }

  private MemberDirectives line(String name, String arguments) {
    text.append(name).append(' ').append(arguments).append('\n');
    return this;
  }
}
