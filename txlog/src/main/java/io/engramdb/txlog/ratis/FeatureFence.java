package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.MemberDirectoryException.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps builds that cannot replay the records away from this member's directory, and from joining
 * the log. Log voters replay nothing and are exempt. Thread-safe.
 */
@NullMarked
final class FeatureFence {
  /** The version of a marker or a request to join that states none. */
  static final int FIRST = 1;

  /** A field of the request to join, which earlier releases neither send nor read. */
  private static final int VERSION_FIELD = 1000;

  private volatile int supported = FIRST;
  private volatile int required = FIRST;

  /** Set while this process has locked the directory. */
  private @Nullable Path markerFile;

  void support(int version) {
    supported = version;
  }

  /** Call before anything in the directory changes. */
  synchronized void open(Path directory, Member self) throws IOException {
    if (self.role() == Member.Role.LOG_VOTER) {
      return;
    }
    Path file = directory.resolve(MemberDirectory.MARKER);
    int stored = IdentityMarker.read(file).featureVersion();
    if (stored > supported) {
      throw MemberDirectory.refused(
          Reason.NEWER_FEATURE_VERSION,
          directory,
          String.format(
              Locale.ROOT,
              "has feature version %d, but this build supports only %d; use a newer build",
              stored,
              supported));
    }
    markerFile = file;
    require(stored);
  }

  synchronized void close() {
    markerFile = null;
  }

  synchronized void require(int version) throws IOException {
    required = Math.max(required, version);
    if (markerFile != null) {
      IdentityMarker marker = IdentityMarker.read(markerFile);
      if (marker.featureVersion() < required) {
        marker.withFeatureVersion(required).write(markerFile);
      }
    }
  }

  /** Adds the version of this build to a request to join. */
  RaftPeerProto withVersion(RaftPeerProto request) {
    UnknownFieldSet.Field field = UnknownFieldSet.Field.newBuilder().addVarint(supported).build();
    return request.toBuilder()
        .mergeUnknownFields(UnknownFieldSet.newBuilder().addField(VERSION_FIELD, field).build())
        .build();
  }

  static long versionOf(RaftPeerProto request) {
    return request.getUnknownFields().getField(VERSION_FIELD).getVarintList().stream()
        .findFirst()
        .orElse((long) FIRST);
  }

  /** Returns why a member whose build supports that version cannot join; empty if it can. */
  String refusal(Member newcomer, long version) {
    return version >= required || newcomer.role() == Member.Role.LOG_VOTER
        ? ""
        : String.format(
            Locale.ROOT,
            "%s cannot join: the shard has feature version %d, which needs a newer build of Engram",
            newcomer.name(),
            required);
  }
}
