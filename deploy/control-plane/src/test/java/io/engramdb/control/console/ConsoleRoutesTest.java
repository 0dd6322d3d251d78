package io.engramdb.control.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.TestPlane;
import io.engramdb.testing.SharedFixture;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SharedFixture
@Tag("cluster")
class ConsoleRoutesTest {
  private static TestPlane plane;
  private static ConsoleClient anonymous;
  private static ConsoleClient administrator;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    plane = TestPlane.idle(directory);
    anonymous = new ConsoleClient(plane);
    administrator = anonymous.signedIn(plane.keyId(), plane.secret());
  }

  @AfterAll
  static void stop() throws Exception {
    plane.close();
  }

  @Test
  void servesOnlyTheBundleUnderAContentSecurityPolicy() throws Exception {
    HttpResponse<String> index = anonymous.send("GET", "/", "");
    assertTrue(header(index, "Content-Security-Policy").startsWith("default-src 'none'"));
    Matcher script = Pattern.compile("/assets/[^\"]+\\.js").matcher(index.body());
    assertTrue(script.find(), index.body());
    assertTrue(
        header(anonymous.send("GET", script.group(), ""), "Content-Type")
            .startsWith("text/javascript"));
    for (String name : List.of("missing.js", "..%2Findex.html", "..%5Cindex.html")) {
      assertEquals(4, anonymous.send("GET", "/assets/" + name, "").statusCode() / 100, name);
    }
  }

  @Test
  void loginNeedsTheSecret() throws Exception {
    assertEquals(401, anonymous.login(plane.keyId(), "").statusCode());
    assertEquals(401, anonymous.login("../<b>", plane.secret()).statusCode());
    JsonNode refused = administrator.call("DescribeAuditLog", Map.of("Search", "NotAuthenticated"));
    assertEquals(List.of("(unknown)", plane.keyId()), refused.findValuesAsText("AccessKeyId"));
    for (String body : List.of("", "null", "[]", "{", "{\"AccessKeyId\":1}")) {
      assertEquals(400, anonymous.post("login", body).statusCode(), body);
    }
    assertTrue(
        header(anonymous.login(plane.keyId(), plane.secret()), "Set-Cookie")
            .endsWith("HttpOnly; SameSite=Strict"));
  }

  @Test
  void singleSignOnIsOffByDefault() throws Exception {
    assertEquals("{}", anonymous.post("login-options", "{}").body());
    assertEquals(404, anonymous.post("sso/start", "").statusCode());
  }

  @Test
  void requestsNeedBothTheCookieAndTheToken() throws Exception {
    for (ConsoleClient client :
        List.of(
            anonymous,
            administrator.with("Cookie", null),
            administrator.with(BrowserPolicy.TOKEN_HEADER, "other"))) {
      for (String path : List.of("api/DescribeClusters", "api/ScanKeys", "uploads")) {
        assertEquals(401, client.post(path, "").statusCode(), path);
      }
    }
  }

  @Test
  void refusesCrossSiteRequests() throws Exception {
    for (ConsoleClient client :
        List.of(
            administrator.with("Origin", "http://127.0.0.1:1"),
            administrator.with("Origin", "null"),
            administrator.with("Sec-Fetch-Site", "same-site"),
            administrator.with(BrowserPolicy.TOKEN_HEADER, null))) {
      for (String path : List.of("api/CreateACL", "login", "logout", "uploads")) {
        assertEquals(403, client.post(path, "").statusCode(), path);
      }
    }
    assertEquals(
        "", header(anonymous.send("OPTIONS", "/console/login", ""), "Access-Control-Allow-Origin"));
  }

  @Test
  void readOnlyKeyCannotChangeOrUpload() throws Exception {
    ConsoleClient reader = anonymous.signedIn(administrator.createReadOnlyKey());
    assertEquals(200, reader.status("DescribeClusters", Map.of()));
    assertEquals(403, reader.status("CreateACL", Map.of("ACLName", "denied")));
    assertEquals(403, reader.post("uploads", "").statusCode());
  }

  @Test
  void sessionEndsWithLogoutOrWithItsKey() throws Exception {
    JsonNode key = administrator.createReadOnlyKey();
    ConsoleClient first = anonymous.signedIn(key);
    ConsoleClient second = anonymous.signedIn(key);
    first.post("logout", "");
    assertEquals(401, first.post("api/DescribeClusters", "").statusCode());
    assertEquals(200, second.post("api/DescribeClusters", "").statusCode());
    administrator.call("DeleteAccessKey", Map.of("AccessKeyId", key.path("AccessKeyId")));
    assertEquals(401, second.post("api/DescribeClusters", "").statusCode());
  }

  @Test
  void onlyUploadsMayBeLarge() throws Exception {
    String large = "REDIS0009" + "x".repeat(3 << 20);
    assertEquals(413, anonymous.post("login", large).statusCode());
    assertEquals(413, administrator.post("api/CreateACL", large).statusCode());
    assertEquals(200, administrator.post("uploads", large).statusCode());
  }

  @Test
  void changesAreAudited() throws Exception {
    administrator.call("CreateACL", Map.of("ACLName", "audited"));
    JsonNode log = administrator.call("DescribeAuditLog", Map.of());
    assertEquals("CreateACL", log.at("/Entries/0/Action").asText());
    assertEquals("console", log.at("/Entries/0/Via").asText());
    assertEquals(plane.keyId(), log.at("/Entries/0/AccessKeyId").asText());
    assertFalse(log.toString().contains(plane.secret()));
  }

  private static String header(HttpResponse<?> response, String name) {
    return response.headers().firstValue(name).orElse("");
  }
}
