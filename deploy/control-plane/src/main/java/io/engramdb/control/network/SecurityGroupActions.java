package io.engramdb.control.network;

import static io.engramdb.control.api.ApiException.require;
import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Names;
import io.engramdb.control.api.Paged;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.SecurityGroup;
import io.engramdb.node.base.IpRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The actions on security groups, which EC2 provides on AWS. */
public final class SecurityGroupActions {
  /** This many full groups fit into a node's allow list. */
  public static final int MAX_PER_CLUSTER = 5;

  private static final int MAX_CIDRS = 200;
  private static final int QUOTA = 1000;

  record Definition(
      String securityGroupId, @Nullable String description, @Nullable List<String> cidrs) {}

  record Delete(String securityGroupId) {}

  record Describe(
      @Nullable String securityGroupId, @Nullable Integer maxResults, @Nullable String nextToken)
      implements Paged {}

  record View(
      String securityGroupId,
      String status,
      String description,
      List<String> cidrs,
      List<String> clusters) {}

  record Response(View securityGroup) {}

  private final Resources resources;

  public SecurityGroupActions(Resources resources) {
    this.resources = resources;
  }

  public void register(ActionDispatcher api) {
    api.write("CreateSecurityGroup", Definition.class, this::create);
    api.write("UpdateSecurityGroup", Definition.class, this::update);
    api.write("DeleteSecurityGroup", Delete.class, this::delete);
    api.read(
        "DescribeSecurityGroups",
        Describe.class,
        request ->
            request.page(
                "SecurityGroups",
                resources.securityGroups().select(request.securityGroupId()),
                SecurityGroup::name,
                this::view));
  }

  private Response create(Definition request) {
    String id = Names.identifier("SecurityGroupId", request.securityGroupId());
    SecurityGroup group = merge(new SecurityGroup(id, "", List.of()), request);
    resources.securityGroups().insert(group, QUOTA);
    return new Response(view(group));
  }

  private Response update(Definition request) {
    SecurityGroup group = merge(resources.securityGroups().get(request.securityGroupId()), request);
    resources.securityGroups().put(group);
    resources.policyChanged(clusters(group));
    return new Response(view(group));
  }

  private Response delete(Delete request) {
    SecurityGroup group = resources.securityGroups().get(request.securityGroupId());
    Resources.requireUnused("SecurityGroupInUseFault", group.name(), clusters(group));
    resources.securityGroups().delete(group.name());
    return new Response(view(group));
  }

  private static SecurityGroup merge(SecurityGroup old, Definition request) {
    List<String> cidrs =
        requireNonNullElse(request.cidrs(), old.cidrs()).stream()
            .map(String::strip)
            .distinct()
            .toList();
    require(cidrs.size() <= MAX_CIDRS, "A security group has at most " + MAX_CIDRS + " ranges.");
    for (String cidr : cidrs) {
      try {
        IpRange.parse(cidr);
      } catch (IllegalArgumentException e) {
        throw ApiException.invalid("Invalid range " + cidr + ": " + e.getMessage());
      }
    }
    return new SecurityGroup(
        old.name(), Names.description(request.description(), old.description()), cidrs);
  }

  private List<String> clusters(SecurityGroup group) {
    return resources.clusters().names(cluster -> cluster.securityGroups().contains(group.name()));
  }

  private View view(SecurityGroup group) {
    List<String> clusters = clusters(group);
    return new View(
        group.name(),
        resources.policyStatus(clusters),
        group.description(),
        group.cidrs(),
        clusters);
  }
}
