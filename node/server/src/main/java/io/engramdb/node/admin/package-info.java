/**
 * The gRPC admin API of one member. Operations that span members are in {@code orchestration}. The
 * client and the generated messages are in the module {@code node/client}.
 *
 * <p>{@link io.engramdb.node.admin.AdminListener} opens the port on demand. {@code AdminService}
 * runs each call on a virtual thread, authorizes it and delegates to the member's {@link
 * io.engramdb.node.admin.AdminBackend}. Code that runs during start-up or on the shard thread must
 * not build protobuf messages, because loading their classes would delay clients.
 */
@NullMarked
package io.engramdb.node.admin;

import org.jspecify.annotations.NullMarked;
