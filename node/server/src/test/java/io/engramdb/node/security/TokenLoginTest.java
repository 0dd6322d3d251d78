package io.engramdb.node.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class TokenLoginTest {
  private static final Instant NOW = Instant.parse("2030-01-01T00:03:00Z");
  private static final String KEY = "AKID:se/cr+et";

  private final TokenLogin login = new TokenLogin(InstantSource.fixed(NOW));

  @BeforeEach
  void configure() {
    login.configure("shop", Set.of("app"), List.of(KEY, "SECOND:other"));
  }

  @ParameterizedTest
  @CsvSource({
    "0,900,true",
    "899,900,true",
    "900,900,false",
    "60,60,false",
    "0,3600,true",
    "900,3600,false",
    "-300,900,true",
    "-301,900,false"
  })
  void tokenLastsAtMostFifteenMinutes(int age, int lifetime, boolean accepted) {
    String token = SdkTokens.token("shop", "memorydb", "app", KEY, NOW.minusSeconds(age), lifetime);
    assertEquals(accepted, login.accepts("app", token));
  }

  @ParameterizedTest
  @CsvSource({
    "Shop,memorydb,app,SECOND:other,true",
    "blog,memorydb,app,SECOND:other,false",
    "shop,s3,app,SECOND:other,false",
    "shop,memorydb,admin,SECOND:other,false",
    "shop,memorydb,app,AKID:other,false",
    "shop,memorydb,app,THIRD:other,false"
  })
  void tokenIsBoundToClusterServiceUserAndKey(
      String cluster, String service, String user, String key, boolean accepted) {
    assertEquals(
        accepted, login.accepts("app", SdkTokens.token(cluster, service, user, key, NOW, 900)));
  }

  @ParameterizedTest
  @CsvSource({"app,true", "zoë,true", "admin,false", "ap,false", "'app,zoë',false"})
  void loginKeySignsOnlyForItsUsers(String user, boolean accepted) {
    login.configure("shop", Set.of("app", "admin"), List.of(KEY + ":app,zoë", KEY));
    String token = SdkTokens.token("shop", "memorydb", user, KEY, NOW, 900);
    assertEquals(accepted, login.accepts(UserRegistry.bytesAsText(user), token));
  }

  @Test
  void userNamesMayNeedEscaping() {
    String user = "zoë+*~&=%/@x";
    assertTrue(
        login.accepts(
            UserRegistry.bytesAsText(user),
            SdkTokens.token("shop", "memorydb", user, KEY, NOW, 900)));
  }

  @Test
  void damagedTokensAreRejected() {
    String token = SdkTokens.token("shop", "memorydb", "app", KEY, NOW, 900);
    assertFalse(login.accepts("app", token + "&User=app"));
    for (int i = 0; i < token.length(); i++) {
      assertFalse(login.accepts("app", token.substring(0, i)));
      for (char wrong : "%&=/-9\n".toCharArray()) {
        String damaged = token.substring(0, i) + wrong + token.substring(i + 1);
        assertEquals(damaged.equals(token), login.accepts("app", damaged), damaged);
      }
    }
  }
}
