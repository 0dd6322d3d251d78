package io.engramdb.control.http;

import io.engramdb.control.api.ApiException;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.InputStream;

/** Reads request bodies up to a bound, whether or not they declare their length. */
public final class RequestBodies {
  private static final int MAX_BYTES = 1 << 20;
  private static final int MAX_DISCARDED_BYTES = 64 << 20;

  private RequestBodies() {}

  public static byte[] read(Context context) {
    long declared = context.req().getContentLengthLong();
    if (declared > MAX_DISCARDED_BYTES) {
      throw tooLarge();
    }
    try {
      InputStream in = context.req().getInputStream();
      byte[] body = in.readNBytes(MAX_BYTES + 1);
      if (body.length > MAX_BYTES) {
        // Most clients read the error only after they have sent everything.
        long _ = in.skip(MAX_DISCARDED_BYTES);
        throw tooLarge();
      }
      return body;
    } catch (IOException e) {
      throw new ApiException("SerializationException", "The request body is incomplete.");
    }
  }

  /** Jetty closes a connection without notice if the response precedes the request's body. */
  public static void discard(Context context) {
    byte[] _ = read(context);
  }

  private static ApiException tooLarge() {
    return new ApiException(
        413, "RequestEntityTooLargeException", "The request body exceeds 1 MiB.");
  }
}
