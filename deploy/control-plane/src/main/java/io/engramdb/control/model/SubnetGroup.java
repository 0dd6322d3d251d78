package io.engramdb.control.model;

import io.engramdb.control.store.Named;
import java.util.List;

/** The zones that a cluster's members are spread over. */
public record SubnetGroup(String name, String description, List<String> zones) implements Named {
  /** There is one network, and tools expect it to have an id. */
  public static final String VPC_ID = "vpc-00000000000000000";

  public static final SubnetGroup DEFAULT =
      new SubnetGroup("default", "Three zones", List.of("a", "b", "c"));
}
