package io.engramdb.control.console;

import io.engramdb.control.api.Caller;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.platform.ClusterHandle;

/** A request of {@link DataActions}, with the cluster that it names. */
record DataRequest(
    Caller caller,
    ConsoleRequest body,
    Cluster cluster,
    ClusterHandle handle,
    ApplicationLogin application) {
  ClusterNodes nodes() {
    return application.nodes();
  }
}
