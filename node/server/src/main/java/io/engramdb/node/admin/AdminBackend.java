package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.Caller;
import io.engramdb.node.admin.v1.MemberStatus;
import java.util.List;

/** The member behind an admin port. Methods may block, and fail with {@link AdminException}. */
public interface AdminBackend {

  /** Returns whether some user of the shard has a password. */
  boolean hasPassword();

  /** Returns the addresses to listen on if callers must authenticate. */
  List<String> networkHosts();

  /** Returns only if the caller is authenticated and has the permission. */
  void authorize(Caller caller, Permission permission);

  MemberStatus status();
}
