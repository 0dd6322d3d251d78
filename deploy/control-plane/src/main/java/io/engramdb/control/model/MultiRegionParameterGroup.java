package io.engramdb.control.model;

import io.engramdb.control.store.Named;

/** The default parameters of a family, under the name that Multi-Region clusters refer to. */
public record MultiRegionParameterGroup(String name, String family) implements Named {}
