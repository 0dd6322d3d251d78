package io.engramdb.control.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.control.api.Role;
import io.engramdb.control.model.AccessKey;
import io.engramdb.control.model.Resources;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Creates, looks up and expires access keys. */
public final class AccessKeys {
  private static final int QUOTA = 200;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Resources resources;
  private final Clock clock;

  public AccessKeys(Resources resources, Clock clock) {
    this.resources = resources;
    this.clock = clock;
  }

  /** Returns random bytes in hexadecimal. */
  public static String randomSecret(int bytes) {
    byte[] secret = new byte[bytes];
    RANDOM.nextBytes(secret);
    return HexFormat.of().formatHex(secret);
  }

  public Optional<Role> authenticate(String id, String secret) {
    return find(id)
        .filter(key -> MessageDigest.isEqual(secret.getBytes(UTF_8), key.secret().getBytes(UTF_8)))
        .map(AccessKey::role);
  }

  /** Returns nothing once the key is deleted or has expired. */
  public Optional<Role> role(String id) {
    return find(id).map(AccessKey::role);
  }

  public void deleteExpired() {
    resources
        .store()
        .atomically(
            () ->
                resources
                    .accessKeys()
                    .names(key -> !key.isValidAt(clock.instant()))
                    .forEach(this::delete));
  }

  Optional<AccessKey> find(String id) {
    return resources
        .accessKeys()
        .find(id)
        .filter(key -> key.name().equals(id) && key.isValidAt(clock.instant()));
  }

  AccessKey create(
      Role role, String description, boolean inFile, AccessKey.@Nullable Logins logins) {
    String id = "ENGR" + randomSecret(8).toUpperCase(Locale.ROOT);
    AccessKey key =
        new AccessKey(
            id, randomSecret(20), role, description, clock.instant(), null, inFile, logins);
    resources.accessKeys().insert(key, QUOTA);
    updateTokenLogins();
    return key;
  }

  void update(AccessKey key) {
    resources.accessKeys().put(key);
    updateTokenLogins();
  }

  void delete(String id) {
    resources.accessKeys().delete(id);
    updateTokenLogins();
  }

  private void updateTokenLogins() {
    resources.policyChanged(
        resources.clusters().names(cluster -> !resources.tokenUsersOf(cluster).isEmpty()));
  }
}
