package io.engramdb.control.console;

import io.engramdb.control.ControlPlane;
import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Caller;
import io.engramdb.control.api.Json;
import io.engramdb.control.api.Role;
import io.engramdb.control.http.RequestBodies;
import io.engramdb.control.snapshot.Uploads;
import io.engramdb.control.sso.SingleSignOn;
import io.engramdb.control.sso.SsoSettings;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The console's HTTP routes. Changes of resources go through the same dispatcher as the signed API.
 */
public final class ConsoleRoutes {
  private final ActionDispatcher api;
  private final Uploads uploads;
  private final ConsoleLogin login;
  private final NodeQueries queries;
  private final DataActions data;
  private final @Nullable SsoRoutes ssoRoutes;
  private final @Nullable String publicOrigin;

  public ConsoleRoutes(ControlPlane plane, @Nullable SsoSettings sso) {
    api = plane.api();
    uploads = plane.uploads();
    login =
        new ConsoleLogin(
            plane.accessKeys(), api, new Sessions(plane.clock()), plane.refusedCallers());
    queries = new NodeQueries(plane.locator());
    data = new DataActions(api, plane.locator());
    publicOrigin = sso == null ? null : sso.publicOrigin();
    ssoRoutes =
        sso == null
            ? null
            : new SsoRoutes(new SingleSignOn(sso, plane.clock()), login, plane.refusedCallers());
  }

  public void register(RoutesConfig routes) {
    routes.before(BrowserPolicy::addHeaders);
    routes.get("/", StaticFiles::serveIndex);
    routes.get("/assets/{name}", StaticFiles::serveAsset);
    routes.post("/console/login", endpoint(login::signIn));
    routes.post("/console/logout", endpoint(login::signOut));
    routes.post("/console/api/{action}", endpoint(this::call));
    routes.post("/console/uploads", endpoint(this::upload));
    routes.post("/console/login-options", endpoint(this::loginOptions));
    if (ssoRoutes != null) {
      ssoRoutes.register(routes, this::endpoint);
    }
  }

  private Object loginOptions(Context context) {
    RequestBodies.discard(context);
    return publicOrigin == null ? Map.of() : Map.of("SsoUrl", publicOrigin + SsoSettings.PAGE);
  }

  interface Endpoint {
    Object answer(Context context) throws IOException;
  }

  private Handler endpoint(Endpoint endpoint) {
    return context -> {
      BrowserPolicy.requireSameOrigin(context, publicOrigin);
      byte[] answer = Json.MAPPER.writeValueAsBytes(endpoint.answer(context));
      context.contentType("application/json").result(answer);
    };
  }

  private Object call(Context context) throws IOException {
    Caller caller = login.authenticate(context);
    String action = context.pathParam("action");
    byte[] body = RequestBodies.read(context);
    if (data.handles(action)) {
      return data.call(caller, action, body);
    }
    return queries.handles(action)
        ? queries.call(caller, action, body)
        : api.call(caller, action, body);
  }

  private Object upload(Context context) {
    Caller caller = login.authenticate(context);
    try {
      String arn = store(caller, context);
      api.audit(caller, "UploadRdb", arn, "ok");
      return Map.of("Arn", arn);
    } catch (ApiException e) {
      api.audit(caller, "UploadRdb", "", e.type());
      throw e;
    }
  }

  private String store(Caller caller, Context context) {
    if (caller.role() != Role.ADMINISTRATOR) {
      throw ApiException.denied("A read-only caller cannot upload files.");
    }
    try {
      return uploads.save(context.req().getInputStream());
    } catch (IOException e) {
      throw new ApiException(500, "UploadFailed", "The upload failed: " + e.getMessage());
    }
  }
}
