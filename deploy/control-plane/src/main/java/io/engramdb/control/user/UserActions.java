package io.engramdb.control.user;

import static io.engramdb.control.api.ApiException.require;
import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Names;
import io.engramdb.control.api.Paged;
import io.engramdb.control.event.Event;
import io.engramdb.control.event.Events;
import io.engramdb.control.model.Acl;
import io.engramdb.control.model.InForce;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.User;
import io.engramdb.control.parameter.EngineVersion;
import io.engramdb.control.tag.Tag;
import io.engramdb.control.tag.Tags;
import io.engramdb.node.security.PasswordHash;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The actions on users. Only the hashes of passwords are stored. */
public final class UserActions {
  private static final int QUOTA = 2000;
  private static final int MAX_NAME_CHARS = 120;

  record Mode(User.@Nullable Authentication type, @Nullable List<String> passwords) {}

  record Create(
      String userName, Mode authenticationMode, String accessString, @Nullable List<Tag> tags) {}

  record Update(
      String userName, @Nullable Mode authenticationMode, @Nullable String accessString) {}

  record Delete(String userName) {}

  record Filter(String name, List<String> values) {}

  record Describe(
      @Nullable String userName,
      @Nullable List<Filter> filters,
      @Nullable Integer maxResults,
      @Nullable String nextToken)
      implements Paged {}

  record AuthenticationView(User.Authentication type, @Nullable Integer passwordCount) {}

  record View(
      String name,
      String status,
      String accessString,
      List<String> aclNames,
      String minimumEngineVersion,
      AuthenticationView authentication,
      String arn) {}

  record Response(View user) {}

  private final Resources resources;
  private final Tags tags;
  private final Events events;

  public UserActions(Resources resources, Tags tags, Events events) {
    this.resources = resources;
    this.tags = tags;
    this.events = events;
  }

  public void register(ActionDispatcher api) {
    resources.users().put(User.DEFAULT);
    api.write("CreateUser", Create.class, this::create);
    api.write("UpdateUser", Update.class, this::update);
    api.write("DeleteUser", Delete.class, this::delete);
    api.read("DescribeUsers", Describe.class, this::describe);
  }

  private Response create(Create request) {
    User user =
        user(
            Names.name("UserName", request.userName(), MAX_NAME_CHARS),
            AccessStrings.validate(request.accessString()),
            request.authenticationMode());
    resources.users().insert(user, QUOTA);
    resources.deletedUsers().delete(user.name());
    tags.add(user, request.tags());
    events.add(Event.SourceType.USER, user.name(), "UserCreated", "The user was created.");
    return new Response(view(user));
  }

  private Response update(Update request) {
    User old = editable(request.userName());
    String access =
        AccessStrings.validate(requireNonNullElse(request.accessString(), old.accessString()));
    Mode mode = request.authenticationMode();
    User user =
        mode == null
            ? new User(old.name(), access, old.authentication(), old.passwordHashes())
            : user(old.name(), access, mode);
    resources.users().put(user);
    resources.policyChanged(clusters(user));
    events.add(Event.SourceType.USER, user.name(), "UserUpdated", "The user was updated.");
    return new Response(view(user));
  }

  private Response delete(Delete request) {
    User user = editable(request.userName());
    View last = view(user, "deleting");
    resources.policyChanged(clusters(user));
    for (String name : acls(user)) {
      List<String> others = new ArrayList<>(resources.acls().get(name).userNames());
      others.remove(user.name());
      resources.acls().put(new Acl(name, others));
    }
    resources.users().delete(user.name());
    resources.deletedUsers().put(user);
    resources
        .deletedUsers()
        .names(each -> !canStillLogIn(each))
        .forEach(resources.deletedUsers()::delete);
    tags.removeAll(user);
    events.add(Event.SourceType.USER, user.name(), "UserDeleted", "The user was deleted.");
    return new Response(last);
  }

  private Object describe(Describe request) {
    String wanted = request.userName();
    List<User> deleted =
        resources.deletedUsers().all().stream()
            .filter(
                user ->
                    (wanted == null || user.name().equalsIgnoreCase(wanted)) && canStillLogIn(user))
            .toList();
    List<User> users = new ArrayList<>(deleted);
    if (wanted == null || deleted.isEmpty()) {
      users.addAll(resources.users().select(wanted));
    }
    for (Filter filter : requireNonNullElse(request.filters(), List.<Filter>of())) {
      Function<User, List<String>> values =
          switch (filter.name().toLowerCase(Locale.ROOT).replace("-", "")) {
            case "username" -> user -> List.of(user.name());
            case "aclname" -> this::acls;
            default -> throw ApiException.invalid("A filter's name is user-name or acl-name.");
          };
      users.removeIf(
          user ->
              values.apply(user).stream()
                  .noneMatch(name -> filter.values().stream().anyMatch(name::equalsIgnoreCase)));
    }
    return request.page(
        "Users",
        users,
        User::name,
        user -> deleted.contains(user) ? view(user, "deleting") : view(user));
  }

  private boolean canStillLogIn(User user) {
    return !new InForce(resources).clustersWithUser(user.name()).isEmpty();
  }

  private static User user(String name, String access, Mode mode) {
    User.Authentication type = requireNonNullElse(mode.type(), User.Authentication.PASSWORD);
    List<String> passwords = requireNonNullElse(mode.passwords(), List.of());
    require(type != User.Authentication.NO_PASSWORD, "The authentication type is password or iam.");
    if (passwords.isEmpty() != (type == User.Authentication.IAM) || passwords.size() > 2) {
      throw ApiException.invalidCombination(
          "Type password takes one or two passwords, and type iam takes none.");
    }
    require(
        passwords.stream().allMatch(each -> each.length() >= 16 && each.length() <= 128),
        "A password has 16 to 128 characters.");
    return new User(
        name,
        access,
        type,
        passwords.stream().distinct().map(each -> PasswordHash.of(each).hex()).toList());
  }

  private User editable(String name) {
    User user = resources.users().get(name);
    require(!user.equals(User.DEFAULT), "The default user cannot be changed or deleted.");
    return user;
  }

  private List<String> acls(User user) {
    return resources.acls().names(acl -> acl.userNames().contains(user.name()));
  }

  private List<String> clusters(User user) {
    List<String> acls = acls(user);
    return resources
        .clusters()
        .names(cluster -> acls.stream().anyMatch(acl -> acl.equals(cluster.options().acl())));
  }

  private View view(User user) {
    return view(user, canStillLogIn(user) ? "modifying" : resources.policyStatus(clusters(user)));
  }

  private View view(User user, String status) {
    return new View(
        user.name(),
        status,
        user.accessString(),
        acls(user),
        EngineVersion.OLDEST,
        new AuthenticationView(
            user.authentication(),
            user.authentication() == User.Authentication.NO_PASSWORD
                ? null
                : user.passwordHashes().size()),
        tags.arn(user));
  }
}
