package io.engramdb.control.model;

import io.engramdb.control.store.Named;

/** The settings that the clusters of a group of regions share. */
public record MultiRegionCluster(
    String name,
    String description,
    String nodeType,
    int shards,
    String engine,
    String engineVersion,
    String parameterGroup,
    boolean tls)
    implements Named {}
