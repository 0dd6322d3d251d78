package io.engramdb.control.model;

import io.engramdb.control.api.Role;
import io.engramdb.control.store.Named;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A credential for the API, the console and login tokens.
 *
 * @param name the access key id
 * @param secret stored as it is, because signatures are symmetric
 * @param inFile whether this is the key of the credentials file
 * @param logins only for {@link Role#LOGIN}
 */
public record AccessKey(
    String name,
    String secret,
    Role role,
    String description,
    Instant createTime,
    @Nullable Instant expireTime,
    boolean inFile,
    @Nullable Logins logins)
    implements Named {

  /** Each of these users may log in to each of these clusters. */
  public record Logins(List<String> clusterNames, List<String> userNames) {}

  /** Returns the users as whom a login key may log in to the cluster; none for other keys. */
  public List<String> loginsAt(String cluster) {
    return logins != null && logins.clusterNames().contains(cluster)
        ? logins.userNames()
        : List.of();
  }

  public AccessKey with(String newDescription, @Nullable Logins newLogins) {
    return new AccessKey(
        name, secret, role, newDescription, createTime, expireTime, inFile, newLogins);
  }

  public boolean isValidAt(Instant time) {
    return expireTime == null || time.isBefore(expireTime);
  }

  public AccessKey expiringAt(Instant time) {
    return new AccessKey(name, secret, role, description, createTime, time, false, logins);
  }

  @Override
  public String toString() {
    return name;
  }
}
