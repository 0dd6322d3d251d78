package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the control plane or the operator reserves for itself in a managed cluster. Every user but
 * the manager's is an application. Each refusal is a sentence that says where to make the change.
 * Thread-safe.
 */
@NullMarked
public interface Management {

  boolean isManager(String user);

  /** Whether this is the manager's user, and no application logs in with it. */
  boolean isDedicatedManager(String user);

  /** Why an application may not run a command that only the manager runs. */
  String refuseCommand();

  /** Why an application may not define or delete this user, or null if it may. */
  @Nullable String refuseUser(String name);

  /** Why an application may not give a directive this value, or null if it may. */
  @Nullable String refuseParameter(String name, String value);
}
