package io.engramdb.node.search.fanout;

import io.engramdb.node.peer.CallType;
import io.engramdb.node.peer.MessageType;
import io.engramdb.node.search.fanout.v1.FetchRequest;
import io.engramdb.node.search.fanout.v1.PartRelease;
import io.engramdb.node.search.fanout.v1.PartReply;
import io.engramdb.node.search.fanout.v1.PartRequest;

/** The message types, which both lanes carry. */
final class PartMessages {
  static final CallType<PartRequest, PartReply> RUN =
      new CallType<>("search.run", PartRequest.parser(), PartReply.parser());
  static final CallType<FetchRequest, PartReply> FETCH =
      new CallType<>("search.fetch", FetchRequest.parser(), PartReply.parser());
  static final MessageType<PartRelease> RELEASE =
      new MessageType<>("search.release", PartRelease.parser());

  private PartMessages() {}

  /** Whether a second execution would change the outcome, so that the first must be remembered. */
  static boolean runsOnce(PartRequest.Kind kind) {
    return kind == PartRequest.Kind.READ_CURSOR || kind == PartRequest.Kind.DELETE_CURSOR;
  }
}
