package io.engramdb.control.network;

import static io.engramdb.control.api.ApiException.require;
import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Names;
import io.engramdb.control.api.Paged;
import io.engramdb.control.event.Event;
import io.engramdb.control.event.Events;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.SubnetGroup;
import io.engramdb.control.tag.Tag;
import io.engramdb.control.tag.Tags;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The actions on subnet groups. Each subnet id is the name of a zone. */
public final class SubnetGroupActions {
  private static final int QUOTA = 300;
  private static final int MAX_SUBNETS = 20;
  private static final int MAX_NAME_CHARS = 255;

  record Create(
      String subnetGroupName,
      @Nullable String description,
      List<String> subnetIds,
      @Nullable List<Tag> tags) {}

  record Update(
      String subnetGroupName, @Nullable String description, @Nullable List<String> subnetIds) {}

  record Delete(String subnetGroupName) {}

  record Describe(
      @Nullable String subnetGroupName, @Nullable Integer maxResults, @Nullable String nextToken)
      implements Paged {}

  record Zone(String name) {}

  record Subnet(String identifier, Zone availabilityZone) {}

  record View(String name, String description, String vpcId, List<Subnet> subnets, String arn) {}

  record Response(View subnetGroup) {}

  private final Resources resources;
  private final Tags tags;
  private final Events events;
  private final BiPredicate<Cluster, String> occupiesZone;

  public SubnetGroupActions(
      Resources resources, Tags tags, Events events, BiPredicate<Cluster, String> occupiesZone) {
    this.resources = resources;
    this.tags = tags;
    this.events = events;
    this.occupiesZone = occupiesZone;
  }

  public void register(ActionDispatcher api) {
    resources.subnetGroups().put(SubnetGroup.DEFAULT);
    api.write("CreateSubnetGroup", Create.class, this::create);
    api.write("UpdateSubnetGroup", Update.class, this::update);
    api.write("DeleteSubnetGroup", Delete.class, this::delete);
    api.read(
        "DescribeSubnetGroups",
        Describe.class,
        request ->
            request.page(
                "SubnetGroups",
                resources.subnetGroups().select(request.subnetGroupName()),
                SubnetGroup::name,
                this::view));
  }

  private Response create(Create request) {
    SubnetGroup group =
        new SubnetGroup(
            Names.lowerCase("SubnetGroupName", request.subnetGroupName(), MAX_NAME_CHARS),
            Names.description(request.description(), ""),
            zones(request.subnetIds()));
    resources.subnetGroups().insert(group, QUOTA);
    tags.add(group, request.tags());
    return new Response(view(group));
  }

  private Response update(Update request) {
    SubnetGroup old = editable(request.subnetGroupName());
    List<String> wanted = zones(requireNonNullElse(request.subnetIds(), old.zones()));
    // Members are placed by position, so a new order would move them.
    List<String> ordered =
        Stream.concat(old.zones().stream().filter(wanted::contains), wanted.stream())
            .distinct()
            .toList();
    SubnetGroup group =
        new SubnetGroup(
            old.name(), Names.description(request.description(), old.description()), ordered);
    for (String zone : old.zones()) {
      if (!group.zones().contains(zone)) {
        Resources.requireUnused(
            "SubnetInUse",
            zone,
            resources
                .clusters()
                .names(cluster -> uses(cluster, group) && occupiesZone.test(cluster, zone)));
      }
    }
    resources.subnetGroups().put(group);
    events.add(
        Event.SourceType.SUBNET_GROUP,
        group.name(),
        "SubnetGroupUpdated",
        "The subnet group was updated.");
    return new Response(view(group));
  }

  private Response delete(Delete request) {
    SubnetGroup group = editable(request.subnetGroupName());
    Resources.requireUnused(
        "SubnetGroupInUseFault",
        group.name(),
        resources.clusters().names(cluster -> uses(cluster, group)));
    resources.subnetGroups().delete(group.name());
    tags.removeAll(group);
    return new Response(view(group));
  }

  private static boolean uses(Cluster cluster, SubnetGroup group) {
    return group.name().equals(cluster.site().subnetGroup());
  }

  private static List<String> zones(List<String> subnetIds) {
    if (subnetIds.size() > MAX_SUBNETS) {
      throw new ApiException(
          "SubnetQuotaExceededFault", "A group has at most " + MAX_SUBNETS + " subnets.");
    }
    try {
      require(!subnetIds.isEmpty(), "SubnetIds is empty.");
      return subnetIds.stream().map(id -> Names.identifier("A subnet id", id)).distinct().toList();
    } catch (ApiException e) {
      throw new ApiException("InvalidSubnet", e.getMessage());
    }
  }

  private SubnetGroup editable(String name) {
    SubnetGroup group = resources.subnetGroups().get(name);
    require(
        !group.equals(SubnetGroup.DEFAULT),
        "The default subnet group cannot be changed or deleted.");
    return group;
  }

  private View view(SubnetGroup group) {
    return new View(
        group.name(),
        group.description(),
        SubnetGroup.VPC_ID,
        group.zones().stream().map(zone -> new Subnet(zone, new Zone(zone))).toList(),
        tags.arn(group));
  }
}
