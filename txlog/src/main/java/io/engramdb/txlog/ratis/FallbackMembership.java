package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.TxLogConfig;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the members that Ratis uses while it knows no membership entry.
 *
 * <p>That is not only before the first entry. Each append makes Ratis forget the entries from its
 * first index on, and after compaction the stored one may be the only one. A member that catches up
 * to it must not go back to the founders, because a lone founder would elect itself.
 */
@NullMarked
final class FallbackMembership {
  private FallbackMembership() {}

  static List<RaftPeer> of(@Nullable LogEntryProto stored, TxLogConfig config, boolean joined) {
    if (stored == null) {
      // A member that joins must not know anybody, or it could elect itself.
      return joined ? List.of() : config.members().stream().map(Membership::peer).toList();
    }
    RaftConfigurationProto members = stored.getConfigurationEntry();
    // The new voters may elect without the old ones only once the change is committed.
    boolean undecided = members.getOldPeersCount() > 0 && StoredMembership.isProvisional(stored);
    List<RaftPeer> peers =
        (undecided
                ? Stream.concat(
                    members.getOldPeersList().stream(), members.getOldListenersList().stream())
                : Stream.concat(
                    members.getPeersList().stream(), members.getListenersList().stream()))
            .map(ProtoUtils::toRaftPeer)
            .toList();
    // Ratis refuses a list without this member, which is not added yet or already removed.
    return peers.stream().anyMatch(peer -> peer.getId().toString().equals(config.self()))
        ? peers
        : List.of();
  }
}
