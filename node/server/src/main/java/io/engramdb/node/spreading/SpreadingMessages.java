package io.engramdb.node.spreading;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The wire format: a type byte, then the fields in order. Readers ignore trailing bytes. */
public final class SpreadingMessages {

  private static final byte OFFER = 0x50;
  private static final byte PLACEMENT = 0x51;

  /** The first bytes of these messages. */
  public static final List<Byte> TAGS = List.of(OFFER, PLACEMENT);

  private interface Writer {
    void write(DataOutputStream out) throws IOException;
  }

  private SpreadingMessages() {}

  static byte[] encode(Offer offer) {
    return encode(
        OFFER,
        out -> {
          writeSite(out, offer.site());
          out.writeLong(offer.appliedIndex());
          out.writeBoolean(offer.ready());
          out.writeBoolean(offer.paused());
        });
  }

  static byte[] encode(Placement placement) {
    return encode(
        PLACEMENT,
        out -> {
          out.writeUTF(placement.shard());
          out.writeLong(placement.epoch());
          writeSite(out, placement.primary());
          out.writeByte(placement.candidates().size());
          for (Site candidate : placement.candidates()) {
            writeSite(out, candidate);
          }
          out.writeBoolean(placement.paused());
        });
  }

  private static byte[] encode(byte type, Writer fields) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(type);
    try {
      fields.write(new DataOutputStream(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /** Passes a message to the consumer for its type; throws if it is malformed. */
  static void decode(byte[] message, Consumer<Offer> offers, Consumer<Placement> placements)
      throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(message));
    if (in.readByte() == OFFER) {
      offers.accept(new Offer(readSite(in), in.readLong(), in.readBoolean(), in.readBoolean()));
    } else {
      placements.accept(
          new Placement(
              in.readUTF(), in.readLong(), readSite(in), readSites(in), in.readBoolean()));
    }
  }

  private static void writeSite(DataOutputStream out, Site site) throws IOException {
    out.writeUTF(site.member());
    out.writeUTF(site.process());
    out.writeUTF(site.zone());
  }

  private static Site readSite(DataInputStream in) throws IOException {
    return new Site(in.readUTF(), in.readUTF(), in.readUTF());
  }

  private static List<Site> readSites(DataInputStream in) throws IOException {
    List<Site> sites = new ArrayList<>();
    for (int left = in.readUnsignedByte(); left > 0; left--) {
      sites.add(readSite(in));
    }
    return sites;
  }
}
