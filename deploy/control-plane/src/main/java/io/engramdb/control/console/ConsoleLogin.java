package io.engramdb.control.console;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Caller;
import io.engramdb.control.api.Role;
import io.engramdb.control.audit.RefusedCallers;
import io.engramdb.control.auth.AccessKeys;
import io.engramdb.control.http.RequestBodies;
import io.engramdb.control.sso.Person;
import io.javalin.http.Context;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Opens a session for an access key or a person, and identifies the caller of later requests. */
final class ConsoleLogin {
  record SignedIn(String accessKeyId, Role role, String token) {}

  private final AccessKeys accessKeys;
  private final ActionDispatcher api;
  private final Sessions sessions;
  private final RefusedCallers refused;

  ConsoleLogin(
      AccessKeys accessKeys, ActionDispatcher api, Sessions sessions, RefusedCallers refused) {
    this.accessKeys = accessKeys;
    this.api = api;
    this.sessions = sessions;
    this.refused = refused;
  }

  SignedIn signIn(Context context) throws IOException {
    ConsoleRequest request = ConsoleRequest.parse(RequestBodies.read(context));
    String id = request.text("AccessKeyId").strip();
    Role role =
        accessKeys
            .authenticate(id, request.text("SecretAccessKey").strip())
            .orElseThrow(() -> refuse(context, id, "The access key ID or the secret is wrong."));
    if (role == Role.LOGIN) {
      throw refuse(context, id, "This access key can only log in to clusters.");
    }
    api.audit(caller(context, id, role), "SignIn", "", "ok");
    return signedIn(context, sessions.open(id), role);
  }

  SignedIn signIn(Context context, Person person) {
    Map<String, Object> details = Map.of("Subject", person.subject(), "Role", person.role());
    api.audit(caller(context, person.name(), person.role()), "SingleSignOn", "", details, "ok");
    return signedIn(context, sessions.open(person.name(), person.role()), person.role());
  }

  private static SignedIn signedIn(Context context, Sessions.Session session, Role role) {
    setCookie(context, session.cookie(), Sessions.LIFETIME);
    return new SignedIn(session.accessKeyId(), role, session.token());
  }

  private ApiException refuse(Context context, String id, String message) {
    ApiException refusal = unauthenticated(message);
    refused.record(id, context.ip(), "console", "SignIn", refusal.type());
    return refusal;
  }

  Object signOut(Context context) {
    RequestBodies.discard(context);
    sessions.close(session(context));
    setCookie(context, "", Duration.ZERO);
    return Map.of();
  }

  /** Looks the key up on every request, so that its deletion or expiry ends the session. */
  Caller authenticate(Context context) {
    Sessions.Session session = session(context);
    String id = session.accessKeyId();
    if (session.ssoRole() != null) {
      return caller(context, id, session.ssoRole());
    }
    Role role =
        accessKeys
            .role(id)
            .orElseThrow(() -> unauthenticated("The access key is no longer valid."));
    return caller(context, id, role);
  }

  private Sessions.Session session(Context context) {
    return sessions
        .find(context.cookie(cookieName(context)), context.header(BrowserPolicy.TOKEN_HEADER))
        .orElseThrow(() -> unauthenticated("Sign in to continue."));
  }

  private static Caller caller(Context context, String id, Role role) {
    return new Caller(id, role, context.ip(), "console");
  }

  private static void setCookie(Context context, String value, Duration lifetime) {
    String origin = context.header("Origin");
    boolean secure = context.req().isSecure() || (origin != null && origin.startsWith("https:"));
    context.header(
        "Set-Cookie",
        "%s=%s; Path=/console; Max-Age=%s; HttpOnly; SameSite=Strict%s"
            .formatted(cookieName(context), value, lifetime.toSeconds(), secure ? "; Secure" : ""));
  }

  /** Includes the port, because two control planes on one host share the browser's cookies. */
  private static String cookieName(Context context) {
    return "engram-session-" + context.port();
  }

  private static ApiException unauthenticated(String message) {
    return new ApiException(401, "NotAuthenticated", message);
  }
}
