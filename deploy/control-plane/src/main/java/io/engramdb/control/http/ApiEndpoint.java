package io.engramdb.control.http;

import static io.engramdb.control.api.ApiException.require;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Caller;
import io.engramdb.control.api.Json;
import io.engramdb.control.api.Role;
import io.engramdb.control.audit.RefusedCallers;
import io.engramdb.control.auth.SignatureVerifier;
import io.engramdb.control.model.AccessKey;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import java.util.Collections;
import java.util.Map;
import java.util.UUID;

/** Serves {@code POST /} in AWS's JSON 1.1 protocol. */
final class ApiEndpoint implements Handler {
  private final ActionDispatcher api;
  private final SignatureVerifier verifier;
  private final RefusedCallers refused;

  ApiEndpoint(ActionDispatcher api, SignatureVerifier verifier, RefusedCallers refused) {
    this.api = api;
    this.verifier = verifier;
    this.refused = refused;
  }

  @Override
  public void handle(Context context) {
    byte[] body = RequestBodies.read(context);
    SignatureVerifier.Headers headers = name -> Collections.list(context.req().getHeaders(name));
    boolean hasAccess = false;
    try {
      if (context.header("Origin") != null) {
        throw ApiException.denied("Web pages cannot call this endpoint.");
      }
      AccessKey key = verifier.verify(headers, body);
      hasAccess = key.role() != Role.LOGIN;
      call(context, key, SignatureVerifier.region(headers), body);
    } catch (ApiException e) {
      if (!hasAccess) {
        String action = target(context).replace(ActionDispatcher.TARGET_PREFIX, "");
        refused.record(
            SignatureVerifier.claimedKeyId(headers),
            context.ip(),
            "api",
            api.has(action) ? action : "(unknown)",
            e.type());
      }
      throw e;
    }
  }

  private static String target(Context context) {
    return requireNonNullElse(context.header("X-Amz-Target"), "");
  }

  private void call(Context context, AccessKey key, String region, byte[] body) {
    require(context.queryString() == null, "The request must not have a query string.");
    String target = target(context);
    if (!target.startsWith(ActionDispatcher.TARGET_PREFIX)) {
      throw new ApiException(
          "UnknownOperationException", "X-Amz-Target must be AmazonMemoryDB.ACTION.");
    }
    Caller caller = new Caller(key.name(), key.role(), context.ip(), "api", region);
    respond(
        context, api.call(caller, target.substring(ActionDispatcher.TARGET_PREFIX.length()), body));
  }

  static void fail(ApiException error, Context context) {
    respond(
        context.status(error.status()),
        Map.of("__type", error.type(), "message", error.getMessage()));
  }

  private static void respond(Context context, Object body) {
    context
        .contentType(Json.CONTENT_TYPE)
        .header("x-amzn-RequestId", UUID.randomUUID().toString())
        .header("X-Content-Type-Options", "nosniff")
        .header("Cache-Control", "no-store")
        .result(Json.write(body).getBytes(UTF_8));
  }
}
