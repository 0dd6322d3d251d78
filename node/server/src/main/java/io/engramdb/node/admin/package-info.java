/**
 * The gRPC admin API of one member, and its client. Operations that span members are in {@code
 * orchestration}. Messages and stubs are generated from {@code src/main/protobuf}.
 *
 * <p>{@link io.engramdb.node.admin.AdminListener} opens the port on demand. {@code AdminService}
 * runs each call on a virtual thread, authorizes it and delegates to the member's {@link
 * io.engramdb.node.admin.AdminBackend}. Code that runs during start-up or on the shard thread must
 * not build protobuf messages, because loading their classes would delay clients.
 */
@NullMarked
package io.engramdb.node.admin;

import org.jspecify.annotations.NullMarked;
