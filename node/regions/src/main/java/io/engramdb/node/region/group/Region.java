package io.engramdb.node.region.group;

import java.util.regex.Pattern;

/**
 * One member of a group, as another member or it itself knows it.
 *
 * @param sinceMs a time before its first operation
 * @param password the secret that this region and the describing one share: each logs in at the
 *     other with it. Empty for the own region, and where a description leaves the cluster
 */
public record Region(
    int id, String name, RegionState state, long sinceMs, RegionAccess access, String password) {
  public static final int MAX_ID = 65_535;

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

  public Region {
    if (id < 1 || id > MAX_ID) {
      throw new IllegalArgumentException("a region's id must be from 1 to " + MAX_ID);
    }
    checkName(name);
  }

  /** Throws an {@link IllegalArgumentException} unless a region may have this name. */
  public static void checkName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "a region's name has 1 to 63 letters, digits, dots, hyphens and underscores,"
              + " and starts with a letter or digit");
    }
  }

  /** The user as which this region logs in at the others. */
  public String linkUser() {
    return "(region-" + id + ")";
  }

  public Region with(RegionState newState) {
    return new Region(id, name, newState, sinceMs, access, password);
  }

  public Region with(RegionAccess newAccess) {
    return new Region(id, name, state, sinceMs, newAccess, password);
  }

  public Region withPassword(String newPassword) {
    return new Region(id, name, state, sinceMs, access, newPassword);
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return name + " (id " + id + ", " + state + ")";
  }
}
