package io.engramdb.node.admin;

import java.util.List;

/** The commands that a user's ACL rules must allow for an admin call. */
public enum Permission {
  STATUS("ENGRAM ADMIN,ENGRAM MEMBERS,INFO"),
  FAILOVER("FAILOVER"),
  /** The caller receives all data, as with SYNC. */
  SNAPSHOT("BGSAVE,SYNC"),
  /** As {@link #SNAPSHOT}, but in a managed cluster the last backup is the manager's record. */
  RECORD_BACKUP("BGSAVE,SYNC"),
  MOVE_SLOTS("CLUSTER MIGRATION"),
  REPLACE("ENGRAM REPLACE"),
  ADD_MEMBER("ENGRAM ADD"),
  REMOVE_MEMBER("ENGRAM REMOVE"),
  REMOVE_SHARD("ENGRAM FORGET"),
  /** The caller receives names of keys, as with SCAN. */
  LIST_TRANSACTIONS("ENGRAM ADMIN,SCAN"),
  SETTLE_TRANSACTIONS("ENGRAM FORGET");

  private final String commands;

  Permission(String commands) {
    this.commands = commands;
  }

  List<String> commands() {
    return List.of(commands.split(",", -1));
  }
}
