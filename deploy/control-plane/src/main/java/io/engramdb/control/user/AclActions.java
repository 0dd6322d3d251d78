package io.engramdb.control.user;

import static io.engramdb.control.api.ApiException.require;
import static java.util.Objects.requireNonNullElse;
import static java.util.function.Predicate.not;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Names;
import io.engramdb.control.api.Paged;
import io.engramdb.control.event.Event;
import io.engramdb.control.event.Events;
import io.engramdb.control.model.Acl;
import io.engramdb.control.model.AppliedPolicy;
import io.engramdb.control.model.InForce;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.User;
import io.engramdb.control.parameter.EngineVersion;
import io.engramdb.control.tag.Tag;
import io.engramdb.control.tag.Tags;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The actions on ACLs. */
public final class AclActions {
  private static final int QUOTA = 200;
  private static final int MAX_USERS = 100;
  private static final int MAX_NAME_CHARS = 40;

  record Create(String aclName, @Nullable List<String> userNames, @Nullable List<Tag> tags) {}

  record Update(
      String aclName,
      @Nullable List<String> userNamesToAdd,
      @Nullable List<String> userNamesToRemove) {}

  record Delete(String aclName) {}

  record Describe(
      @Nullable String aclName, @Nullable Integer maxResults, @Nullable String nextToken)
      implements Paged {}

  record PendingChanges(
      @Nullable List<String> userNamesToAdd, @Nullable List<String> userNamesToRemove) {}

  record View(
      String name,
      String status,
      List<String> userNames,
      @Nullable PendingChanges pendingChanges,
      String minimumEngineVersion,
      List<String> clusters,
      String arn) {}

  record Response(View acl) {}

  private final Resources resources;
  private final Tags tags;
  private final Events events;

  public AclActions(Resources resources, Tags tags, Events events) {
    this.resources = resources;
    this.tags = tags;
    this.events = events;
  }

  public void register(ActionDispatcher api) {
    resources.acls().put(Acl.OPEN_ACCESS);
    api.write("CreateACL", Create.class, this::create);
    api.write("UpdateACL", Update.class, this::update);
    api.write("DeleteACL", Delete.class, this::delete);
    api.read(
        "DescribeACLs",
        Describe.class,
        request ->
            request.page(
                "ACLs", resources.acls().select(request.aclName()), Acl::name, this::view));
  }

  private Response create(Create request) {
    Acl acl =
        acl(
            Names.lowerCase("ACLName", request.aclName(), MAX_NAME_CHARS),
            users(request.userNames()));
    resources.acls().insert(acl, QUOTA);
    tags.add(acl, request.tags());
    events.add(Event.SourceType.ACL, acl.name(), "ACLCreated", "The ACL was created.");
    return new Response(view(acl));
  }

  private Response update(Update request) {
    Acl old = editable(request.aclName());
    List<String> added = users(request.userNamesToAdd());
    List<String> removed = users(request.userNamesToRemove());
    if (!Collections.disjoint(added, removed)) {
      throw ApiException.invalidCombination("A user cannot be both added and removed.");
    }
    List<String> members = new ArrayList<>(old.userNames());
    removed.forEach(user -> require(members.remove(user), "User " + user + " is not in the ACL."));
    members.addAll(added);
    Acl acl = acl(old.name(), members);
    resources.acls().put(acl);
    resources.policyChanged(clusters(acl));
    events.add(Event.SourceType.ACL, acl.name(), "ACLUpdated", "The ACL's users were changed.");
    return new Response(view(acl));
  }

  private Response delete(Delete request) {
    Acl acl = editable(request.aclName());
    Resources.requireUnused("InvalidACLStateFault", acl.name(), clusters(acl));
    resources.acls().delete(acl.name());
    tags.removeAll(acl);
    events.add(Event.SourceType.ACL, acl.name(), "ACLDeleted", "The ACL was deleted.");
    return new Response(view(acl, "deleting"));
  }

  private static Acl acl(String name, List<String> members) {
    if (new HashSet<>(members).size() < members.size()) {
      throw new ApiException("DuplicateUserNameFault", "A user can be in an ACL only once.");
    }
    requireWithinQuota(members);
    require(
        !members.contains(User.DEFAULT.name()),
        "The default user has no password and belongs only to open-access.");
    return new Acl(name, members);
  }

  private static void requireWithinQuota(List<String> users) {
    require(users.size() <= MAX_USERS, "An ACL has at most " + MAX_USERS + " users.");
  }

  private List<String> users(@Nullable List<String> names) {
    List<String> given = requireNonNullElse(names, List.of());
    requireWithinQuota(given);
    return given.stream().map(name -> resources.users().referenced(name).name()).toList();
  }

  private Acl editable(String name) {
    Acl acl = resources.acls().get(name);
    require(!acl.equals(Acl.OPEN_ACCESS), "The ACL open-access cannot be changed or deleted.");
    return acl;
  }

  /** Includes the clusters that are still changing to another ACL. */
  private List<String> clusters(Acl acl) {
    Set<String> names =
        new TreeSet<>(
            resources.clusters().names(cluster -> acl.name().equals(cluster.options().acl())));
    versionsInForce(acl).forEach(policy -> names.add(policy.name()));
    return List.copyOf(names);
  }

  private List<AppliedPolicy> versionsInForce(Acl acl) {
    return new InForce(resources)
        .superseded().stream().filter(policy -> acl.name().equals(policy.acl())).toList();
  }

  private View view(Acl acl) {
    return view(acl, resources.policyStatus(clusters(acl)));
  }

  /** A user is listed once every cluster has it, and until none has it. */
  private View view(Acl acl, String status) {
    Set<String> toAdd = new TreeSet<>();
    Set<String> toRemove = new TreeSet<>();
    for (AppliedPolicy policy : versionsInForce(acl)) {
      acl.userNames().stream().filter(not(policy.userNames()::contains)).forEach(toAdd::add);
      policy.userNames().stream().filter(not(acl.userNames()::contains)).forEach(toRemove::add);
    }
    List<String> users = new ArrayList<>(acl.userNames());
    users.removeAll(toAdd);
    users.addAll(toRemove);
    PendingChanges pending =
        toAdd.isEmpty() && toRemove.isEmpty()
            ? null
            : new PendingChanges(ifAny(toAdd), ifAny(toRemove));
    return new View(
        acl.name(), status, users, pending, EngineVersion.OLDEST, clusters(acl), tags.arn(acl));
  }

  private static @Nullable List<String> ifAny(Set<String> names) {
    return names.isEmpty() ? null : List.copyOf(names);
  }
}
