package io.engramdb.operator.inventory;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.NullMarked;

/**
 * What the operator chose for a cluster where its spec is silent. The choices are stored, so that
 * another version or setting of the operator does not disturb a running cluster.
 *
 * @param architecture the CPU that the image needs; empty for any
 * @param platformUserIds whether pods leave their user and group to the platform
 * @param keepsClientAddresses whether address ranges in {@code allowFrom} shape the endpoint's
 *     Service
 * @param largeHeap whether a derived heap may take more than two thirds of the memory
 * @param atomicMultiKey whether that directive is on. Omitted if off, for earlier operators
 * @param strictMultiKey the same for {@code atomic-multi-key-strict}
 * @param denseHeap whether heap and {@code maxmemory} follow the rule of feature version 4
 * @param sharedRestoreMs when a restore into several shards was accepted, so that their pods choose
 *     the same backup. Otherwise, and once the cluster has started, 0 and omitted
 * @param delaysStop whether data nodes have a {@code preStop} hook
 */
@NullMarked
public record Defaults(
    String architecture,
    boolean platformUserIds,
    boolean keepsClientAddresses,
    boolean largeHeap,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean atomicMultiKey,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean strictMultiKey,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean denseHeap,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long sharedRestoreMs,
    boolean delaysStop) {
  /** The behaviour of the operators that stored no defaults. */
  public static final Defaults ORIGINAL =
      new Defaults("", false, false, false, false, false, false, 0, false);
}
