package io.engramdb.control.auth;

import static io.engramdb.control.api.ApiException.require;
import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Names;
import io.engramdb.control.api.Paged;
import io.engramdb.control.api.Role;
import io.engramdb.control.model.AccessKey;
import io.engramdb.control.model.AccessKey.Logins;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.User;
import io.engramdb.control.store.Table;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The actions on access keys, which IAM provides on AWS. */
public final class AccessKeyActions {
  private static final int DEFAULT_GRACE_SECONDS = 3600;
  private static final int MAX_NAMES = 100;

  record Create(
      Role role,
      @Nullable String description,
      @Nullable List<String> clusterNames,
      @Nullable List<String> userNames) {}

  record Update(
      String accessKeyId,
      @Nullable String description,
      @Nullable List<String> clusterNames,
      @Nullable List<String> userNames) {}

  record Rotate(String accessKeyId, @Nullable Integer graceSeconds) {}

  record Delete(String accessKeyId) {}

  record View(
      String accessKeyId,
      @Nullable String secretAccessKey,
      Role role,
      String description,
      Instant createTime,
      @Nullable Instant expireTime,
      @Nullable List<String> clusterNames,
      @Nullable List<String> userNames) {
    View(AccessKey key, @Nullable String secret) {
      this(
          key.name(),
          secret,
          key.role(),
          key.description(),
          key.createTime(),
          key.expireTime(),
          key.logins() == null ? null : key.logins().clusterNames(),
          key.logins() == null ? null : key.logins().userNames());
    }
  }

  record Response(View accessKey) {}

  private final Resources resources;
  private final Table<AccessKey> table;
  private final AccessKeys keys;

  public AccessKeyActions(Resources resources, AccessKeys keys) {
    this.resources = resources;
    this.table = resources.accessKeys();
    this.keys = keys;
  }

  public void register(ActionDispatcher api) {
    api.write("CreateAccessKey", Create.class, this::create);
    api.write("UpdateAccessKey", Update.class, this::update);
    api.write("RotateAccessKey", Rotate.class, this::rotate);
    api.write("DeleteAccessKey", Delete.class, this::delete);
    api.read(
        "DescribeAccessKeys",
        Paged.All.class,
        request ->
            request.page("AccessKeys", table.all(), AccessKey::name, key -> new View(key, null)));
  }

  private Response create(Create request) {
    Logins none = request.role() == Role.LOGIN ? new Logins(List.of(), List.of()) : null;
    AccessKey key =
        keys.create(
            request.role(),
            Names.description(request.description(), ""),
            false,
            logins(none, request.clusterNames(), request.userNames()));
    return new Response(new View(key, key.secret()));
  }

  private Response update(Update request) {
    AccessKey old = table.get(request.accessKeyId());
    AccessKey key =
        old.with(
            Names.description(request.description(), old.description()),
            logins(old.logins(), request.clusterNames(), request.userNames()));
    keys.update(key);
    return new Response(new View(key, null));
  }

  /** Replaces the lists that are given. Only a login key has any. */
  private @Nullable Logins logins(
      @Nullable Logins old, @Nullable List<String> clusters, @Nullable List<String> users) {
    if (old == null) {
      if (clusters != null || users != null) {
        throw ApiException.invalidCombination("ClusterNames and UserNames need the Role login.");
      }
      return null;
    }
    for (List<String> names :
        List.of(
            requireNonNullElse(clusters, old.clusterNames()),
            requireNonNullElse(users, old.userNames()))) {
      require(
          !names.isEmpty() && names.size() <= MAX_NAMES,
          "A login key needs ClusterNames and UserNames, with 1 to " + MAX_NAMES + " names each.");
    }
    return new Logins(
        clusters == null
            ? old.clusterNames()
            : clusters.stream()
                .map(name -> resources.clusters().get(name).name())
                .distinct()
                .toList(),
        users == null ? old.userNames() : users.stream().map(this::tokenUser).distinct().toList());
  }

  private String tokenUser(String name) {
    User user = resources.users().get(name);
    require(
        user.authentication() == User.Authentication.IAM,
        "User " + user.name() + " is not of type iam, so it cannot log in with a key.");
    return user.name();
  }

  private Response rotate(Rotate request) {
    AccessKey old = table.get(request.accessKeyId());
    int grace = requireNonNullElse(request.graceSeconds(), DEFAULT_GRACE_SECONDS);
    require(grace >= 0, "GraceSeconds must not be negative.");
    require(old.expireTime() == null, "Access key " + old.name() + " has been rotated already.");
    AccessKey key = keys.create(old.role(), old.description(), old.inFile(), old.logins());
    table.put(old.expiringAt(key.createTime().plusSeconds(grace)));
    return new Response(new View(key, key.secret()));
  }

  private Response delete(Delete request) {
    AccessKey key = table.get(request.accessKeyId());
    keys.delete(key.name());
    require(
        table.all().stream()
            .anyMatch(each -> each.role() == Role.ADMINISTRATOR && each.expireTime() == null),
        "The last administrator key cannot be deleted. Rotate it instead.");
    return new Response(new View(key, null));
  }
}
