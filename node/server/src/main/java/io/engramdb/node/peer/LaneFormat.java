package io.engramdb.node.peer;

import com.google.protobuf.MessageLite;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.peer.v1.CallError;
import io.engramdb.node.peer.v1.Envelope;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** How envelopes travel on a lane, which depends on its trust and the feature version. */
@NullMarked
public sealed interface LaneFormat {

  /**
   * Returns the frame of an envelope.
   *
   * @throws PeerCallException if it cannot be sent
   */
  byte[] write(Envelope.Builder header, @Nullable MessageLite payload);

  /** Returns the envelope in a frame, or null if the frame belongs to a tagged family. */
  @Nullable Envelope read(byte[] frame) throws IOException;

  /** Returns the name by which the lane reaches the sender of an envelope. */
  String sender(String connectedAs, Envelope envelope);

  /** A caller evidently reads envelopes, even if this node does not know the version yet. */
  private static boolean receiverReadsEnvelopes(Envelope.Builder header, FeatureVersion version) {
    return header.getKind() == Envelope.Kind.REPLY || version.supportsPeerEnvelope();
  }

  /** The lane within a shard. It admits only members, which may also write the log. */
  record Members(Supplier<FeatureVersion> version) implements LaneFormat {
    @Override
    public byte[] write(Envelope.Builder header, @Nullable MessageLite payload) {
      return receiverReadsEnvelopes(header, version.get())
          ? Envelopes.encode(new byte[] {Envelopes.TAG}, header.build(), payload)
          : LegacyMessages.write(header.build(), payload);
    }

    @Override
    public @Nullable Envelope read(byte[] frame) throws IOException {
      return Envelopes.isTagged(frame) ? Envelopes.decode(frame, 1) : LegacyMessages.read(frame);
    }

    @Override
    public String sender(String connectedAs, Envelope envelope) {
      return connectedAs;
    }
  }

  /**
   * The lane between shards. With TLS it admits more peers than may write a log, and any of them
   * can add its address to the topology. Envelopes then need the cluster's secret.
   */
  final class Cluster implements LaneFormat {
    private static final String NO_SECRET =
        "messages between shards need cluster-secret-file or tls-cluster-ca-cert-file";

    private final Supplier<FeatureVersion> version;
    private final Supplier<String> ownAddress;
    private final @Nullable ClusterCipher cipher;
    private final boolean usable;

    /**
     * Creates the format of one node.
     *
     * @param ownAddress this node's log address, as the topology reports it
     * @param secret shared by all nodes, or empty
     * @param trusted whether the lane is as hard to reach as a shard's log
     */
    public Cluster(
        Supplier<FeatureVersion> version,
        Supplier<String> ownAddress,
        String secret,
        boolean trusted) {
      this.version = version;
      this.ownAddress = ownAddress;
      // A key of its own, so that no catalog message can pass as an envelope.
      cipher = secret.isEmpty() ? null : new ClusterCipher("envelope " + secret);
      usable = trusted || cipher != null;
    }

    @Override
    public byte[] write(Envelope.Builder header, @Nullable MessageLite payload) {
      if (!usable) {
        throw new PeerCallException(CallError.Code.UNAVAILABLE, NO_SECRET);
      }
      if (!receiverReadsEnvelopes(header, version.get())) {
        throw new PeerCallException(
            CallError.Code.UNAVAILABLE, "the feature version allows no calls between shards yet");
      }
      byte[] tag = {Envelopes.TAG};
      Envelope addressed = header.setSender(ownAddress.get()).build();
      return cipher == null
          ? Envelopes.encode(tag, addressed, payload)
          : cipher.encrypt(tag, Envelopes.encode(new byte[0], addressed, payload), version.get());
    }

    @Override
    public @Nullable Envelope read(byte[] frame) throws IOException {
      if (!Envelopes.isTagged(frame)) {
        return null;
      }
      if (!usable) {
        throw new IOException(NO_SECRET);
      }
      if (cipher == null) {
        return Envelopes.decode(frame, 1);
      }
      byte[] plain = cipher.decrypt(frame, 1);
      if (plain == null) {
        throw new IOException("it is not encrypted with this node's cluster-secret-file");
      }
      return Envelopes.decode(plain, 0);
    }

    @Override
    public String sender(String connectedAs, Envelope envelope) {
      return envelope.getSender();
    }
  }
}
