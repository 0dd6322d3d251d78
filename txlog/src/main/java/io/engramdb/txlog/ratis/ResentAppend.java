package io.engramdb.txlog.ratis;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.NullMarked;

/**
 * Handles an append whose entries the member already has, and that ends before its membership
 * entry. Ratis would keep that entry in the log but return to the previous membership.
 */
@NullMarked
final class ResentAppend {
  private ResentAppend() {}

  static boolean precedesMembership(RaftServer.Division member, AppendEntriesRequestProto append) {
    return member.getRaftConf().getLogEntryIndex() > append.getEntriesList().getLast().getIndex()
        && member.getRaftLog().contains(end(append));
  }

  /** Passes it to Ratis as a heartbeat after its last entry, which proves the same match. */
  static CompletableFuture<AppendEntriesReplyProto> acknowledge(
      RaftServer server, AppendEntriesRequestProto append) throws IOException {
    TermIndex end = end(append);
    return server
        .appendEntriesAsync(append.toBuilder().clearEntries().setPreviousLog(end.toProto()).build())
        .thenApply(
            reply ->
                reply.getResult() != AppendResult.SUCCESS
                    ? reply
                    : reply.toBuilder()
                        .setIsHearbeat(false)
                        .setMatchIndex(end.getIndex())
                        .setNextIndex(end.getIndex() + 1)
                        .build());
  }

  private static TermIndex end(AppendEntriesRequestProto append) {
    return TermIndex.valueOf(append.getEntriesList().getLast());
  }
}
