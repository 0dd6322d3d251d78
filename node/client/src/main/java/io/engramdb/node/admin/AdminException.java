package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.ErrorDetail;
import io.engramdb.node.admin.v1.Reason;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** A failed admin operation. Its reason is preserved across gRPC. */
@NullMarked
public final class AdminException extends RuntimeException {

  private final Reason reason;
  private final String primary;

  public AdminException(Reason reason, String message) {
    this(reason, message, "");
  }

  public AdminException(Reason reason, String message, Throwable cause) {
    super(message + ": " + describe(cause), cause);
    this.reason = reason;
    this.primary = "";
  }

  public AdminException(Reason reason, String message, String primary) {
    super(message);
    this.reason = reason == Reason.UNRECOGNIZED ? Reason.REASON_UNSPECIFIED : reason;
    this.primary = primary;
  }

  private static String describe(Throwable cause) {
    String message = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    return message.lines().findFirst().orElse("");
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }

  public Reason reason() {
    return reason;
  }

  /** With NOT_PRIMARY, returns the primary's name if it is known; otherwise an empty string. */
  public String primary() {
    return primary;
  }

  /** Returns whether the operation may succeed if repeated with a fresh view of the cluster. */
  public boolean isRetryable() {
    return reason == Reason.NOT_PRIMARY || reason == Reason.BUSY || reason == Reason.UNAVAILABLE;
  }

  public ErrorDetail detail() {
    return ErrorDetail.newBuilder().setReason(reason).setPrimary(primary).build();
  }
}
