package io.engramdb.node.peer;

import io.engramdb.node.peer.v1.CallError;
import org.jspecify.annotations.NullMarked;

/** The failure of a call. If a handler throws one, the caller receives its code and message. */
@NullMarked
public final class PeerCallException extends RuntimeException {
  private final CallError.Code code;

  public PeerCallException(CallError.Code code, String message) {
    super(message, null, false, false);
    this.code = code;
  }

  public static PeerCallException unavailable(String message) {
    return new PeerCallException(CallError.Code.UNAVAILABLE, message);
  }

  public CallError.Code code() {
    return code;
  }

  static PeerCallException of(CallError error) {
    boolean known = error.getCode() != CallError.Code.UNRECOGNIZED;
    return new PeerCallException(
        known ? error.getCode() : CallError.Code.FAILED, error.getMessage());
  }

  CallError toError() {
    return CallError.newBuilder().setCode(code).setMessage(String.valueOf(getMessage())).build();
  }
}
