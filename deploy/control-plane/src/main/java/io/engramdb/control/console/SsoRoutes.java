package io.engramdb.control.console;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.audit.RefusedCallers;
import io.engramdb.control.console.ConsoleRoutes.Endpoint;
import io.engramdb.control.http.RequestBodies;
import io.engramdb.control.sso.SignInRefusal;
import io.engramdb.control.sso.SingleSignOn;
import io.engramdb.control.sso.SsoSettings;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP routes of single sign-on. They exist only if it is configured. */
final class SsoRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(SsoRoutes.class);
  private static final int MAX_PARAMETER_CHARS = 8 << 10;

  private final SingleSignOn sso;
  private final ConsoleLogin login;
  private final RefusedCallers refused;

  SsoRoutes(SingleSignOn sso, ConsoleLogin login, RefusedCallers refused) {
    this.sso = sso;
    this.login = login;
    this.refused = refused;
  }

  void register(RoutesConfig routes, Function<Endpoint, Handler> json) {
    routes.get(SsoSettings.PAGE, StaticFiles::serveIndex);
    routes.post(SsoSettings.PAGE + "/start", onOwnThread(json.apply(this::start)));
    routes.post(SsoSettings.PAGE + "/finish", onOwnThread(json.apply(this::finish)));
  }

  /** A provider that hangs must not hold the threads that serve sessions and the API. */
  private static Handler onOwnThread(Handler handler) {
    return context -> {
      Runnable task =
          () -> {
            try {
              handler.handle(context);
            } catch (Exception e) {
              throw new CompletionException(e);
            }
          };
      context.future(() -> CompletableFuture.runAsync(task, Thread::startVirtualThread));
    };
  }

  private Object start(Context context) {
    RequestBodies.discard(context);
    try {
      return sso.start();
    } catch (SignInRefusal e) {
      throw refuse(context, e);
    }
  }

  private Object finish(Context context) {
    ConsoleRequest request = ConsoleRequest.parse(RequestBodies.read(context));
    SingleSignOn.Callback callback =
        new SingleSignOn.Callback(
            text(request, "State"), text(request, "Code"), text(request, "Error"));
    try {
      return login.signIn(context, sso.finish(text(request, "Ticket"), callback));
    } catch (SignInRefusal e) {
      throw refuse(context, e);
    }
  }

  private static String text(ConsoleRequest request, String member) {
    String text = request.has(member) ? request.text(member) : "";
    ApiException.require(text.length() <= MAX_PARAMETER_CHARS, member + " is too long.");
    return text;
  }

  private ApiException refuse(Context context, SignInRefusal refusal) {
    String code = refusal.reason().code();
    if (refused.recordSingleSignOn(refusal.person(), context.ip(), code)) {
      LOG.warn("A single sign-on from {} has failed: {}", context.ip(), refusal.getMessage());
    }
    boolean unavailable = refusal.reason() == SignInRefusal.Reason.PROVIDER_UNAVAILABLE;
    return new ApiException(unavailable ? 503 : 403, code, refusal.getMessage());
  }
}
