package io.engramdb.control.console;

import io.engramdb.control.api.ApiException;
import io.javalin.http.Context;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keeps other sites from using or framing the console, and the console from contacting them. */
final class BrowserPolicy {
  /** A form cannot send this header, and another site's script would need a CORS preflight. */
  static final String TOKEN_HEADER = "X-Engram-Token";

  private static final Map<String, String> HEADERS =
      Map.of(
          "Content-Security-Policy",
              "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src"
                  + " 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
          "Cross-Origin-Resource-Policy", "same-origin",
          "X-Content-Type-Options", "nosniff",
          "Referrer-Policy", "same-origin",
          "Cache-Control", "no-store");

  private BrowserPolicy() {}

  static void addHeaders(Context context) {
    HEADERS.forEach(context::header);
  }

  /** With a public origin, a reverse proxy need not pass the header Host. */
  static void requireSameOrigin(Context context, @Nullable String publicOrigin) {
    if (context.header(TOKEN_HEADER) == null || !isSameOrigin(context, publicOrigin)) {
      throw ApiException.denied("Only the console's own pages may send this request.");
    }
  }

  private static boolean isSameOrigin(Context context, @Nullable String publicOrigin) {
    String site = context.header("Sec-Fetch-Site");
    String origin = context.header("Origin");
    // The scheme is not compared, because a proxy may terminate TLS.
    return (site == null || site.equals("same-origin"))
        && (origin == null
            || origin.equals(publicOrigin)
            || origin.replaceFirst("^https?://", "").equals(context.header("Host")));
  }
}
