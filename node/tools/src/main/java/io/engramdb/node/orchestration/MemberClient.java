package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.RespStatus;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.replication.Replies;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Administers a member over its client port, for operations that are ordinary commands and have no
 * call in the admin API. Every failure is an {@link AdminException} with the reason UNAVAILABLE,
 * whose cause may be the member's error reply. For one thread at a time.
 */
@NullMarked
public final class MemberClient implements AutoCloseable {
  private final ServerAddress address;
  private final RespClient client;

  /** Connects and logs in. The timeout applies to that and to each reply. */
  public MemberClient(ServerAddress address, Duration timeout) {
    this.address = address;
    try {
      client = RespClient.connect(address, Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE));
    } catch (IOException e) {
      throw new AdminException(Reason.UNAVAILABLE, address.toString(), e);
    }
  }

  /** Returns the fields of one section of INFO. */
  public Map<String, String> info(String section) {
    return RespClient.infoFields(Replies.text(call("INFO", section)));
  }

  public MemberStatus status() {
    try {
      return RespStatus.ask(client);
    } catch (IOException e) {
      throw failure(Stream.of("ENGRAM", "STATUS"), e);
    }
  }

  /** Returns once the store has every acknowledged write. On the primary. */
  public void archiveLog() {
    call("ENGRAM", "ARCHIVE");
  }

  /** Whether the member's release knows a directive. */
  public boolean hasDirective(String name) {
    return call("CONFIG", "GET", name) instanceof List<?> found && !found.isEmpty();
  }

  public List<String> userNames() {
    return call("ACL", "USERS") instanceof List<?> names
        ? names.stream().map(Replies::text).toList()
        : List.of();
  }

  /** Returns the command that gives a user exactly these rules. */
  public static List<String> definition(String user, Stream<String> rules) {
    return Stream.concat(Stream.of("ACL", "SETUSER", user, "reset"), rules).toList();
  }

  /** Returns the command that sets parameters together. */
  public static List<String> configSet(Map<String, String> directives) {
    List<String> command = new ArrayList<>(List.of("CONFIG", "SET"));
    directives.forEach((name, value) -> Collections.addAll(command, name, value));
    return command;
  }

  /** Returns the command that revokes a user. The default user can only be reset. */
  public static List<String> revocation(String user) {
    return user.equals("default")
        ? List.of("ACL", "SETUSER", user, "reset")
        : List.of("ACL", "DELUSER", user);
  }

  /**
   * Runs changes of users and parameters as one transaction, which the catalog stores as one
   * version. A command that is refused does not hold up the others, and neither does a shard that
   * is down, but the call then fails.
   */
  public void changeCatalog(List<List<String>> commands) {
    call("MULTI");
    commands.forEach(this::call);
    if (!(call("EXEC") instanceof List<?> replies)) {
      throw new AdminException(Reason.UNAVAILABLE, address + ": the transaction was discarded");
    }
    for (int i = 0; i < replies.size(); i++) {
      if (replies.get(i) instanceof RespClient.ErrorReply error) {
        throw failure(commands.get(i).stream(), error);
      }
    }
  }

  public @Nullable Object call(List<String> command) {
    return call(command.toArray(String[]::new));
  }

  /** Returns the reply as {@link RespClient#receive} does. */
  public @Nullable Object call(String... command) {
    try {
      return client.ask(command);
    } catch (IOException e) {
      throw failure(Stream.of(command), e);
    }
  }

  /** Quotes only three words of the command, because a password may follow. */
  private AdminException failure(Stream<String> command, IOException cause) {
    String name = command.limit(3).collect(Collectors.joining(" "));
    return new AdminException(Reason.UNAVAILABLE, address + ": " + name, cause);
  }

  @Override
  public void close() {
    client.close();
  }
}
