package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.ErrorDetail;
import io.engramdb.node.admin.v1.Reason;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Converts between {@link AdminException} and gRPC statuses. */
@NullMarked
public final class GrpcErrors {

  private static final Metadata.Key<ErrorDetail> DETAIL =
      Metadata.Key.of(
          "engram-error-bin", ProtoUtils.metadataMarshaller(ErrorDetail.getDefaultInstance()));

  /** A message may quote a request, and must fit into 8 KiB of percent-encoded trailers. */
  private static final int MAX_MESSAGE_CHARS = 600;

  private GrpcErrors() {}

  public static StatusRuntimeException encode(AdminException failure) {
    Status status =
        switch (failure.reason()) {
          case UNAUTHENTICATED -> Status.UNAUTHENTICATED;
          case PERMISSION_DENIED -> Status.PERMISSION_DENIED;
          case INVALID_ARGUMENT -> Status.INVALID_ARGUMENT;
          case NOT_FOUND -> Status.NOT_FOUND;
          case NOT_PRIMARY, FAILED_PRECONDITION -> Status.FAILED_PRECONDITION;
          case BUSY, OPERATION_FAILED -> Status.ABORTED;
          case UNAVAILABLE, NO_ADMIN_API -> Status.UNAVAILABLE;
          case DEADLINE_EXCEEDED -> Status.DEADLINE_EXCEEDED;
          case REASON_UNSPECIFIED, UNRECOGNIZED -> Status.INTERNAL;
        };
    Metadata trailers = new Metadata();
    trailers.put(DETAIL, failure.detail());
    String message = failure.getMessage();
    return status
        .withDescription(message.substring(0, Math.min(message.length(), MAX_MESSAGE_CHARS)))
        .asRuntimeException(trailers);
  }

  static AdminException decode(StatusRuntimeException failure, String member) {
    Status status = failure.getStatus();
    Metadata trailers = failure.getTrailers();
    ErrorDetail detail = trailers == null ? null : trailers.get(DETAIL);
    if (detail != null) {
      return new AdminException(
          detail.getReason(), String.valueOf(status.getDescription()), detail.getPrimary());
    }
    Throwable cause = Objects.requireNonNullElse(status.getCause(), failure);
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED ->
          new AdminException(Reason.DEADLINE_EXCEEDED, member + " did not answer in time");
      case UNAVAILABLE, CANCELLED ->
          new AdminException(Reason.UNAVAILABLE, "no answer from " + member, cause);
      case UNIMPLEMENTED -> new AdminException(Reason.NO_ADMIN_API, member, cause);
      default -> new AdminException(Reason.REASON_UNSPECIFIED, member, cause);
    };
  }
}
