package io.engramdb.node.feature;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.ValueDivider;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.snapshot.rdb.ModuleItems;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The list of features, from which every command table and every keyspace is built. Immutable. */
public final class Features {
  /** Loaded once, because an upgrade replaces the jars while a process runs. */
  private static final Features INSTALLED =
      new Features(
          ServiceLoader.load(Feature.class, Feature.class.getClassLoader()).stream()
              .map(ServiceLoader.Provider::get)
              .toList());

  private final List<Feature> all;
  private final ModuleTypes valueTypes;

  private Features(List<Feature> all) {
    this.all = all;
    List<ModuleType> types = new ArrayList<>();
    Map<String, ValueDivider> dividers = new HashMap<>();
    for (Feature feature : all) {
      types.addAll(feature.valueTypes());
      dividers.putAll(feature.dividers());
    }
    valueTypes = new ModuleTypes(types, dividers);
  }

  /** The features on the class path. */
  public static Features installed() {
    return INSTALLED;
  }

  /** These features and one that is not installed, for its tests. */
  public Features with(Feature feature) {
    return new Features(Stream.concat(all.stream(), Stream.of(feature)).toList());
  }

  public List<Feature> all() {
    return all;
  }

  public List<CommandFamily> commands(ValueLimits limits) {
    List<CommandFamily> families = new ArrayList<>();
    for (Feature feature : all) {
      for (CommandFamily family : feature.commands(limits)) {
        families.add(table -> table.include(family, feature.module()));
      }
    }
    return families;
  }

  public void declareDirectives(ConfigTable.Builder table) {
    all.forEach(feature -> feature.declareDirectives(table));
  }

  public ModuleTypes valueTypes() {
    return valueTypes;
  }

  /** Returns the module types whose data outside of keys {@link #readAux} converts. */
  public Set<String> auxTypes() {
    return all.stream()
        .flatMap(feature -> feature.auxReaders().keySet().stream())
        .collect(Collectors.toUnmodifiableSet());
  }

  public void readAux(String type, int encodingVersion, ModuleItems items, AuxReader.Sink sink)
      throws IOException {
    for (Feature feature : all) {
      AuxReader reader = feature.auxReaders().get(type);
      if (reader != null) {
        reader.read(encodingVersion, items, sink);
      }
    }
  }

  /** Prepares new databases to hold the features' data, and returns them. */
  public Keyspaces attach(Keyspaces empty) {
    empty.modules().register(valueTypes);
    for (Feature feature : all) {
      feature.newStates().forEach(empty.states()::register);
      feature.newKeyedStates(empty).forEach(empty.states()::register);
      feature.catalogKinds().forEach(empty.catalog()::register);
    }
    return empty;
  }
}
