package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.AdminEndpoint;
import io.engramdb.node.admin.v1.Caller;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.PeerMessage;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.config.Configuration;
import java.time.Duration;
import java.util.List;

/** The admin operations of a data node or snapshotter. */
public record ShardAdmin(
    Configuration configuration,
    AccessPolicy access,
    PeerCalls peers,
    HealthReader health,
    DiagnosticsReader diagnostics,
    MemberOperations members,
    SlotOperations slots,
    SnapshotOperations snapshots,
    TransactionOperations transactions)
    implements AdminBackend {

  /** Includes the time that a voter needs to load gRPC. */
  private static final Duration VOTER_TIMEOUT = Duration.ofSeconds(8);

  @Override
  public boolean hasPassword() {
    return access.hasPassword();
  }

  @Override
  public List<String> networkHosts() {
    return configuration.words("bind");
  }

  @Override
  public void authorize(Caller caller, Permission permission) {
    access.authorize(caller, permission);
    if (permission != Permission.STATUS) {
      // A loading node lacks the users from its log, so the check counts only after loading.
      if (health.isLoading()) {
        throw new AdminException(Reason.UNAVAILABLE, "the member is loading its data");
      }
      access.authorize(caller, permission);
    }
  }

  @Override
  public MemberStatus status() {
    return health
        .read()
        .setDiagnostics(diagnostics.read())
        .setVerifiedBackupUnixMs(snapshots.verifiedBackupMs())
        .build();
  }

  AdminEndpoint locateVoter(String name) {
    if (health.invoker().call(health.reader()::read).getMembersList().stream()
        .noneMatch(each -> each.getName().equals(name) && each.getRole() == MemberRole.LOG_VOTER)) {
      throw new AdminException(Reason.NOT_FOUND, "there is no log voter " + name);
    }
    PeerMessage.Builder request =
        PeerMessage.newBuilder()
            .setOpenPort(PeerMessage.OpenPort.newBuilder().setHasPassword(hasPassword()));
    return peers
        .call(name, request, VOTER_TIMEOUT, () -> health.isSilent(name))
        .orElseThrow(() -> new AdminException(Reason.NO_ADMIN_API, "the voter does not answer"))
        .getEndpoint();
  }

  /** Handles a message from a log voter, on the messaging thread. */
  public void received(String from, byte[] bytes) {
    PeerMessage request = peers.received(from, bytes);
    if (request != null && request.hasAuthorize()) {
      AuditedCall call = new AuditedCall(request.getAuthorize(), "VoterAccess");
      call.recordIn(access.audit());
      try {
        access.authorize(request.getAuthorize(), Permission.STATUS);
        call.succeeded();
        peers.reply(from, request, PeerMessage.Reply.newBuilder());
      } catch (AdminException refusal) {
        call.failed(refusal.reason());
        peers.fail(from, request, refusal);
      }
    }
  }
}
