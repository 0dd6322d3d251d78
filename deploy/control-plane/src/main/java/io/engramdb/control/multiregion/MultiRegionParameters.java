package io.engramdb.control.multiregion;

import static io.engramdb.control.api.ApiException.require;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.Paged;
import io.engramdb.control.model.MultiRegionParameterGroup;
import io.engramdb.control.parameter.EngineVersion;
import io.engramdb.control.parameter.Parameters;
import io.engramdb.control.store.Table;
import io.engramdb.control.tag.Tags;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The Multi-Region parameter groups. The API has no action that creates or changes one. */
public record MultiRegionParameters(Table<MultiRegionParameterGroup> groups, Tags tags) {
  private static final String DEFAULT_SOURCE = "engine-default";
  private static final List<String> SOURCES = List.of("user", "system", DEFAULT_SOURCE);

  record DescribeGroups(
      @Nullable String multiRegionParameterGroupName,
      @Nullable Integer maxResults,
      @Nullable String nextToken)
      implements Paged {}

  record DescribeValues(
      String multiRegionParameterGroupName,
      @Nullable String source,
      @Nullable Integer maxResults,
      @Nullable String nextToken)
      implements Paged {}

  record Group(String name, String family, String description, String arn) {}

  record Value(
      String name,
      String value,
      String description,
      String source,
      String dataType,
      String allowedValues,
      String minimumEngineVersion) {}

  public void register(ActionDispatcher api) {
    for (EngineVersion version : EngineVersion.ALL) {
      groups.put(new MultiRegionParameterGroup(groupName(version), version.parameterGroupFamily()));
    }
    api.read("DescribeMultiRegionParameterGroups", DescribeGroups.class, this::describeGroups);
    api.read("DescribeMultiRegionParameters", DescribeValues.class, this::describeValues);
  }

  static String groupName(EngineVersion version) {
    return version.defaultParameterGroup() + ".multiregion";
  }

  private Object describeGroups(DescribeGroups request) {
    return request.page(
        "MultiRegionParameterGroups",
        groups.select(request.multiRegionParameterGroupName()),
        MultiRegionParameterGroup::name,
        group -> new Group(group.name(), group.family(), "Engram's defaults", tags.arn(group)));
  }

  private Object describeValues(DescribeValues request) {
    String family = groups.get(request.multiRegionParameterGroupName()).family();
    String source = request.source();
    require(source == null || SOURCES.contains(source), "Source must be one of " + SOURCES + ".");
    List<Parameters.View> values =
        source == null || source.equals(DEFAULT_SOURCE) ? Parameters.defaults(family) : List.of();
    return request.page(
        "MultiRegionParameters",
        values,
        Parameters.View::name,
        each ->
            new Value(
                each.name(),
                each.value(),
                each.description(),
                DEFAULT_SOURCE,
                each.dataType(),
                each.allowedValues(),
                each.minimumEngineVersion()));
  }
}
