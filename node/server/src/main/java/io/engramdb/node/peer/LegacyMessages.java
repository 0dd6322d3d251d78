package io.engramdb.node.peer;

import com.google.protobuf.MessageLite;
import io.engramdb.node.peer.v1.BarrierAnswer;
import io.engramdb.node.peer.v1.BarrierQuery;
import io.engramdb.node.peer.v1.CommitQuery;
import io.engramdb.node.peer.v1.CommitReport;
import io.engramdb.node.peer.v1.EndpointDeclaration;
import io.engramdb.node.peer.v1.EndpointDeclaration.Address;
import io.engramdb.node.peer.v1.Envelope;
import io.engramdb.node.peer.v1.ProgressQuery;
import io.engramdb.node.peer.v1.ProgressReport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Translates between envelopes and the encodings of builds without the envelope. Delete this class
 * when no supported upgrade starts from such a build.
 *
 * <p>Those builds log a warning for an unknown tag, so most of these encodings pose as snapshot
 * messages with numbers that cannot occur. Numbers are big-endian and have 8 bytes.
 *
 * <table>
 * <caption>Encodings</caption>
 * <tr><th>message</th><th>bytes</th></tr>
 * <tr><td>endpoints</td><td>GONE, -2, -2, then the fields in order</td></tr>
 * <tr><td>barrier</td><td>GONE, -7, -7, id, index (-1 in a query), time</td></tr>
 * <tr><td>progress query</td><td>ASK, {@code Long.MIN_VALUE} + index</td></tr>
 * <tr><td>progress report</td><td>0x31, index. The oldest builds echo the query in a HAVE</td></tr>
 * <tr><td>commit query</td><td>ASK, -id</td></tr>
 * <tr><td>commit report</td><td>HAVE, -id, a position, manifests, committed index</td></tr>
 * <tr><td>any other</td><td>GONE, -8, -8, an envelope. Those builds ignore it silently</td></tr>
 * </table>
 */
@NullMarked
public final class LegacyMessages {
  static final byte PROGRESS_REPORT = 0x31;

  private static final byte ASK = 0x22;
  private static final byte HAVE = 0x23;
  private static final byte GONE = 0x26;

  private static final long ENDPOINTS = -2;
  private static final long BARRIER = -7;
  private static final long WRAPPED = -8;

  /** Smaller numbers belong to progress queries, other negative ones to commit queries. */
  private static final long FIRST_COMMIT_NUMBER = Long.MIN_VALUE / 2;

  private static final int POSITION_BYTES = 2 * Long.BYTES;

  private LegacyMessages() {}

  /** Encodes a message for a sender that never learns the feature version, such as a log voter. */
  public static <M extends MessageLite> byte[] encode(MessageType<M> type, M message) {
    return write(Envelope.newBuilder().setType(type.name()).build(), message);
  }

  static byte[] write(Envelope header, @Nullable MessageLite payload) {
    String type = header.getType();
    return switch (payload) {
      case BarrierQuery query when is(ShardMessages.BARRIER_QUERY, type) ->
          numbers(GONE, BARRIER, BARRIER, query.getId(), -1, 0);
      case BarrierAnswer answer when is(ShardMessages.BARRIER_ANSWER, type) ->
          numbers(GONE, BARRIER, BARRIER, answer.getId(), answer.getIndex(), answer.getTimeMs());
      case ProgressQuery query when is(ShardMessages.PROGRESS_QUERY, type) ->
          numbers(ASK, Long.MIN_VALUE + query.getIndex());
      case ProgressReport report when is(ShardMessages.PROGRESS_REPORT, type) ->
          numbers(PROGRESS_REPORT, report.getIndex());
      case CommitQuery query when is(ShardMessages.COMMIT_QUERY, type) ->
          numbers(ASK, -query.getId());
      case CommitReport report when is(ShardMessages.COMMIT_REPORT, type) -> writeCommit(report);
      case EndpointDeclaration own when is(ShardMessages.ENDPOINTS, type) -> writeEndpoints(own);
      case null, default -> Envelopes.encode(numbers(GONE, WRAPPED, WRAPPED), header, payload);
    };
  }

  /** Returns null unless the frame has one of these encodings. Throws if it is truncated. */
  static @Nullable Envelope read(byte[] frame) throws IOException {
    if (frame.length < 1 + Long.BYTES) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(frame);
    byte tag = in.get();
    long number = in.getLong();
    if (tag == PROGRESS_REPORT) {
      return progressReport(number);
    }
    if (number >= 0) {
      return null;
    }
    return switch (tag) {
      case ASK -> number < FIRST_COMMIT_NUMBER ? progressQuery(number) : commitQuery(number);
      case HAVE ->
          number < FIRST_COMMIT_NUMBER
              ? progressReport(number - Long.MIN_VALUE)
              : readCommit(number, in);
      case GONE -> in.getLong() == number ? readGone(number, frame, in) : null;
      default -> null;
    };
  }

  private static @Nullable Envelope readGone(long position, byte[] frame, ByteBuffer in)
      throws IOException {
    if (position == BARRIER) {
      return readBarrier(in.getLong(), in.getLong(), in.getLong());
    }
    if (position == ENDPOINTS) {
      return readEndpoints(
          new DataInputStream(new ByteArrayInputStream(frame, in.position(), in.remaining())));
    }
    return position == WRAPPED ? Envelopes.decode(frame, in.position()) : null;
  }

  private static Envelope readBarrier(long id, long index, long timeMs) {
    return index < 0
        ? envelope(ShardMessages.BARRIER_QUERY, BarrierQuery.newBuilder().setId(id).build())
        : envelope(
            ShardMessages.BARRIER_ANSWER,
            BarrierAnswer.newBuilder().setId(id).setIndex(index).setTimeMs(timeMs).build());
  }

  private static Envelope progressQuery(long number) {
    ProgressQuery query = ProgressQuery.newBuilder().setIndex(number - Long.MIN_VALUE).build();
    return envelope(ShardMessages.PROGRESS_QUERY, query);
  }

  private static Envelope progressReport(long index) {
    return envelope(
        ShardMessages.PROGRESS_REPORT, ProgressReport.newBuilder().setIndex(index).build());
  }

  private static Envelope commitQuery(long number) {
    return envelope(ShardMessages.COMMIT_QUERY, CommitQuery.newBuilder().setId(-number).build());
  }

  /** The receiver uses neither the position nor the manifests. */
  private static byte[] writeCommit(CommitReport report) {
    byte[] head = numbers(HAVE, -report.getId(), 0, -1);
    return ByteBuffer.allocate(head.length + 1 + Long.BYTES)
        .put(head)
        .put((byte) 0)
        .putLong(report.getCommittedIndex())
        .array();
  }

  private static Envelope readCommit(long number, ByteBuffer in) {
    in.position(in.position() + POSITION_BYTES);
    for (int manifests = in.get(); manifests > 0; manifests--) {
      int size = Short.toUnsignedInt(in.getShort());
      in.position(in.position() + size);
    }
    long index = in.hasRemaining() ? in.getLong() : -1;
    return envelope(
        ShardMessages.COMMIT_REPORT,
        CommitReport.newBuilder().setId(-number).setCommittedIndex(index).build());
  }

  private static byte[] writeEndpoints(EndpointDeclaration own) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.write(numbers(GONE, ENDPOINTS, ENDPOINTS));
      out.writeBoolean(own.getWantsReply());
      for (Address address : List.of(own.getInternal(), own.getAnnounced(), own.getAsReplica())) {
        out.writeUTF(address.getHost());
        out.writeShort(address.getPort());
      }
      out.writeUTF(own.getHostname());
      out.writeShort(own.getSentinelPort());
      out.writeShort(own.getEndpointPort());
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return bytes.toByteArray();
  }

  private static Envelope readEndpoints(DataInputStream in) throws IOException {
    return envelope(
        ShardMessages.ENDPOINTS,
        EndpointDeclaration.newBuilder()
            .setWantsReply(in.readBoolean())
            .setInternal(readAddress(in))
            .setAnnounced(readAddress(in))
            .setAsReplica(readAddress(in))
            .setHostname(in.readUTF())
            .setSentinelPort(optionalPort(in))
            .setEndpointPort(optionalPort(in))
            .build());
  }

  private static Address.Builder readAddress(DataInputStream in) throws IOException {
    return Address.newBuilder().setHost(in.readUTF()).setPort(in.readUnsignedShort());
  }

  /** Messages of the oldest builds end before the ports. */
  private static int optionalPort(DataInputStream in) throws IOException {
    return in.available() > 0 ? in.readUnsignedShort() : 0;
  }

  private static boolean is(MessageType<?> type, String name) {
    return type.name().equals(name);
  }

  private static byte[] numbers(byte tag, long... numbers) {
    ByteBuffer out = ByteBuffer.allocate(1 + numbers.length * Long.BYTES).put(tag);
    for (long number : numbers) {
      out.putLong(number);
    }
    return out.array();
  }

  private static <M extends MessageLite> Envelope envelope(MessageType<M> type, M message) {
    return Envelope.newBuilder().setType(type.name()).setPayload(message.toByteString()).build();
  }
}
