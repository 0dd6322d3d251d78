package io.engramdb.node.command;

import io.engramdb.node.base.FeatureVersion;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The error for anything that the feature version in force does not allow yet. */
@NullMarked
public final class VersionRefusal {
  private VersionRefusal() {}

  /** Throws the error unless the required version is in force. */
  public static void require(String subject, FeatureVersion required, FeatureVersion current) {
    if (!current.isAtLeast(required)) {
      throw of(subject, required, current);
    }
  }

  /** The error for a write that a region of an earlier release could not apply. */
  public static CommandError inRegions(String subject, FeatureVersion required) {
    return CommandError.err(
        subject + " needs feature version " + required.number() + " in all regions");
  }

  public static CommandError of(String subject, FeatureVersion required, FeatureVersion current) {
    return CommandError.err(
        String.format(
            Locale.ROOT,
            "%s needs feature version %d, but the version in force is %d."
                + " It becomes available when all members have been upgraded",
            subject,
            required.number(),
            current.number()));
  }
}
