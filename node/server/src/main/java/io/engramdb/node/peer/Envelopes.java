package io.engramdb.node.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.engramdb.node.peer.v1.CallError;
import io.engramdb.node.peer.v1.Envelope;
import io.engramdb.txlog.api.MemberMessages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Serializes and parses envelopes without an intermediate copy of the payload. */
@NullMarked
final class Envelopes {
  /** The first byte of a frame that holds an envelope. */
  static final byte TAG = 0x45;

  /** Leaves room for a prefix and for encryption. */
  private static final int MAX_BYTES = MemberMessages.MAX_MESSAGE_BYTES - (1 << 20);

  private Envelopes() {}

  static boolean isTagged(byte[] frame) {
    return frame.length > 0 && frame[0] == TAG;
  }

  /** Returns the prefix, followed by the header with the payload as its last field. */
  static byte[] encode(byte[] prefix, Envelope header, @Nullable MessageLite payload) {
    int size = header.getSerializedSize();
    if (payload != null) {
      size += CodedOutputStream.computeMessageSize(Envelope.PAYLOAD_FIELD_NUMBER, payload);
    }
    // A size above 2 GiB has overflowed.
    if (size < 0 || size > MAX_BYTES) {
      throw new PeerCallException(CallError.Code.TOO_LARGE, "the message exceeds 1 GiB");
    }
    byte[] frame = Arrays.copyOf(prefix, prefix.length + size);
    CodedOutputStream out = CodedOutputStream.newInstance(frame, prefix.length, size);
    try {
      header.writeTo(out);
      if (payload != null) {
        out.writeMessage(Envelope.PAYLOAD_FIELD_NUMBER, payload);
      }
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return frame;
  }

  /** The result's payload refers to the frame, which must not change afterwards. */
  static Envelope decode(byte[] frame, int offset) throws IOException {
    CodedInputStream in =
        UnsafeByteOperations.unsafeWrap(frame, offset, frame.length - offset).newCodedInput();
    in.enableAliasing(true);
    return Envelope.parseFrom(in);
  }

  /** Loads the classes that a payload needs, so that its first use does not stall the shard. */
  static void preload(Parser<? extends MessageLite> parser) {
    try {
      Envelope header = Envelope.newBuilder().setType("preload").setRequestId(1).build();
      byte[] frame = encode(new byte[0], header, parser.parseFrom(ByteString.EMPTY));
      var _ = parser.parseFrom(decode(frame, 0).getPayload()).toByteString();
    } catch (IOException e) {
      throw new IllegalArgumentException("a payload must have no required fields", e);
    }
  }
}
