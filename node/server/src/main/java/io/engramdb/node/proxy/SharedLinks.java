package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.security.User;
import io.engramdb.node.session.Connection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Answers parts of the reports that libraries and monitors request on a new connection, so that the
 * client need not open a link to every shard for them. A part that gets no answer here takes the
 * client's own link, which has the rules for waiting and for errors.
 */
@NullMarked
final class SharedLinks {
  /** They change nothing, and of the connection's state only the user matters to them. */
  private static final Set<String> REPORTS = Set.of("info", "dbsize", "slowlog|len", "slowlog|get");

  private static final int MAX_REQUEST_BYTES = 256;
  private static final int MAX_USERS_PER_NODE = 8;

  private final EndpointService endpoint;
  private final Map<Route.Node, Map<String, SharedLink>> links = new HashMap<>();

  SharedLinks(EndpointService endpoint) {
    this.endpoint = endpoint;
  }

  /** Such a request must not start before the client's earlier ones are answered. */
  boolean serves(@Nullable CommandSpec spec) {
    return spec != null
        && spec.keys().isEmpty()
        && !endpoint.routes().unsharded
        && REPORTS.contains(spec.fullName());
  }

  /**
   * Begins to answer parts of an operation, which is a barrier and whose plan must keep them.
   *
   * @param done runs later, and only if this returns true
   */
  boolean prefetch(
      Operation operation,
      ClientMirror client,
      Backends backends,
      Connection connection,
      Runnable done) {
    Routes routes = endpoint.routes();
    if (operation.plan == null
        || !serves(operation.spec)
        || operation.args.sizeBytes() > MAX_REQUEST_BYTES
        || !client.state.authenticated
        || !routes.complete
        || routes.anchor == null) {
      return false;
    }
    operation.retain();
    List<Request> parts = operation.plan.split(operation, routes);
    int[] awaited = {0};
    for (Request part : parts) {
      Route route = requireNonNull(part.planned);
      // The anchor's part stays on the client's own session, which checks its permissions.
      SharedLink link =
          route.equals(routes.anchor) || backends.reaches(route)
              ? null
              : linkTo(route.primary(), client, connection);
      if (link != null) {
        awaited[0]++;
        link.ask(
            part.args(),
            part.exact ? route.fingerprint() : 0,
            reply -> {
              part.reply = reply == null ? null : CollectedReply.of(reply);
              part.answered = reply != null;
              if (--awaited[0] == 0) {
                operation.replaceParts(parts);
                done.run();
              }
            });
      }
    }
    return awaited[0] > 0;
  }

  private @Nullable SharedLink linkTo(
      Route.@Nullable Node node, ClientMirror client, Connection connection) {
    if (node == null || node.local()) {
      return null;
    }
    Map<String, SharedLink> byUser = links.computeIfAbsent(node, _ -> new HashMap<>());
    String user = requireNonNullElse(client.state.user, User.DEFAULT_NAME);
    SharedLink link = byUser.get(user);
    if (link == null && byUser.size() < MAX_USERS_PER_NODE) {
      link = new SharedLink(endpoint, node, user, client, connection);
      byUser.put(user, link);
    }
    return link != null && link.isOpen() ? link : null;
  }

  /** Ends silent and idle links, and forgets those that have ended. */
  void tick() {
    if (!links.isEmpty()) {
      links.values().forEach(byUser -> byUser.values().removeIf(SharedLink::expire));
      links.values().removeIf(Map::isEmpty);
    }
  }
}
