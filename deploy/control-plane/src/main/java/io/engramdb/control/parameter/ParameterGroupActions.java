package io.engramdb.control.parameter;

import static io.engramdb.control.api.ApiException.require;
import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Names;
import io.engramdb.control.api.Paged;
import io.engramdb.control.event.Event;
import io.engramdb.control.event.Events;
import io.engramdb.control.model.ParameterGroup;
import io.engramdb.control.model.Resources;
import io.engramdb.control.store.Table;
import io.engramdb.control.tag.Tag;
import io.engramdb.control.tag.Tags;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The actions on parameter groups. */
public final class ParameterGroupActions {
  private static final int QUOTA = 300;
  private static final int MAX_NAME_CHARS = 255;

  record Create(
      String parameterGroupName,
      String family,
      @Nullable String description,
      @Nullable List<Tag> tags) {}

  record Assignment(String parameterName, String parameterValue) {}

  record Update(String parameterGroupName, List<Assignment> parameterNameValues) {}

  record Reset(
      String parameterGroupName, boolean allParameters, @Nullable List<String> parameterNames) {}

  record Delete(String parameterGroupName) {}

  record Describe(
      @Nullable String parameterGroupName, @Nullable Integer maxResults, @Nullable String nextToken)
      implements Paged {}

  record DescribeValues(
      String parameterGroupName, @Nullable Integer maxResults, @Nullable String nextToken)
      implements Paged {}

  record View(String name, String family, String description, String arn) {}

  record Response(View parameterGroup) {}

  private final Resources resources;
  private final Table<ParameterGroup> groups;
  private final Tags tags;
  private final Events events;

  public ParameterGroupActions(Resources resources, Tags tags, Events events) {
    this.resources = resources;
    this.groups = resources.parameterGroups();
    this.tags = tags;
    this.events = events;
  }

  public void register(ActionDispatcher api) {
    for (EngineVersion version : EngineVersion.ALL) {
      groups.put(
          new ParameterGroup(
              version.defaultParameterGroup(),
              version.parameterGroupFamily(),
              "Engram's defaults",
              Map.of()));
      if (!version.parameterGroupFamily().equals(Parameters.OLDEST_FAMILY)) {
        addSearchGroup(version.defaultParameterGroup() + ".search", version);
      }
    }
    EngineVersion redis = EngineVersion.resolve(null, null);
    addSearchGroup(redis.defaultParameterGroup() + ".search.preview", redis);
    api.write("CreateParameterGroup", Create.class, this::create);
    api.write("UpdateParameterGroup", Update.class, this::update);
    api.write("ResetParameterGroup", Reset.class, this::reset);
    api.write("DeleteParameterGroup", Delete.class, this::delete);
    api.read("DescribeParameters", DescribeValues.class, this::describeValues);
    api.read(
        "DescribeParameterGroups",
        Describe.class,
        request ->
            request.page(
                "ParameterGroups",
                groups.select(request.parameterGroupName()),
                ParameterGroup::name,
                this::view));
  }

  private void addSearchGroup(String name, EngineVersion version) {
    groups.put(
        new ParameterGroup(
            name,
            version.parameterGroupFamily(),
            "Engram's defaults, which always include search",
            Map.of(Parameters.SEARCH_ENABLED, "yes")));
  }

  private Response create(Create request) {
    List<String> families =
        EngineVersion.ALL.stream().map(EngineVersion::parameterGroupFamily).distinct().toList();
    require(families.contains(request.family()), "Family must be one of " + families + ".");
    ParameterGroup group =
        new ParameterGroup(
            Names.lowerCase("ParameterGroupName", request.parameterGroupName(), MAX_NAME_CHARS),
            request.family(),
            Names.description(request.description(), ""),
            Map.of());
    groups.insert(group, QUOTA);
    tags.add(group, request.tags());
    return new Response(view(group));
  }

  private Response update(Update request) {
    ParameterGroup group = editable(request.parameterGroupName());
    require(!request.parameterNameValues().isEmpty(), "ParameterNameValues is empty.");
    Map<String, String> values = new TreeMap<>(group.values());
    for (Assignment each : request.parameterNameValues()) {
      Parameters.definition(group, each.parameterName()).validate(each.parameterValue());
      values.put(each.parameterName(), each.parameterValue());
    }
    return save(group, values);
  }

  private Response reset(Reset request) {
    ParameterGroup group = editable(request.parameterGroupName());
    List<String> names = requireNonNullElse(request.parameterNames(), List.of());
    if (request.allParameters() != names.isEmpty()) {
      throw ApiException.invalidCombination("Give either AllParameters or ParameterNames.");
    }
    Map<String, String> values = new TreeMap<>(group.values());
    names.forEach(name -> values.remove(Parameters.definition(group, name).name()));
    return save(group, request.allParameters() ? Map.of() : values);
  }

  private Response save(ParameterGroup group, Map<String, String> values) {
    ParameterGroup changed =
        new ParameterGroup(group.name(), group.family(), group.description(), values);
    groups.put(changed);
    resources.policyChanged(clusters(group));
    String message = ChangeMessage.of(group, changed);
    events.add(Event.SourceType.PARAMETER_GROUP, group.name(), "ParametersChanged", message);
    clusters(group)
        .forEach(
            name ->
                events.publish(
                    resources.clusters().get(name), "ClusterParametersChanged", message));
    return new Response(view(group));
  }

  private Response delete(Delete request) {
    ParameterGroup group = editable(request.parameterGroupName());
    Resources.requireUnused("InvalidParameterGroupStateFault", group.name(), clusters(group));
    groups.delete(group.name());
    tags.removeAll(group);
    return new Response(view(group));
  }

  private Object describeValues(DescribeValues request) {
    ParameterGroup group = groups.get(request.parameterGroupName());
    return request.page(
        "Parameters",
        Parameters.definitions(group),
        Parameters.Definition::name,
        each -> each.view(group));
  }

  private ParameterGroup editable(String name) {
    ParameterGroup group = groups.get(name);
    require(
        !group.name().startsWith("default."),
        "A default parameter group cannot be changed or deleted.");
    return group;
  }

  private List<String> clusters(ParameterGroup group) {
    return resources
        .clusters()
        .names(cluster -> group.name().equals(cluster.options().parameterGroup()));
  }

  private View view(ParameterGroup group) {
    return new View(group.name(), group.family(), group.description(), tags.arn(group));
  }
}
