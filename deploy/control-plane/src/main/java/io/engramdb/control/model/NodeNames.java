package io.engramdb.control.model;

import io.engramdb.control.store.Named;
import java.util.Map;

/**
 * The names under which the API shows a cluster's members. A cluster without this record shows the
 * members' own names.
 *
 * @param name the cluster's name
 */
public record NodeNames(String name, Map<String, String> byMember) implements Named {}
