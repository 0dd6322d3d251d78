package io.engramdb.node.peer;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.peer.ClusterNews.Report;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes a topology report: the type byte, then each field as {@link DataOutputStream} writes it.
 */
@NullMarked
final class ReportCodec {
  private static final Logger LOG = LoggerFactory.getLogger(ReportCodec.class);

  private ReportCodec() {}

  static byte[] encode(Report report) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    ShardDescriptor shard = report.shard();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(ClusterNews.TYPE);
      out.writeUTF(shard.id());
      out.writeUTF(shard.slots().toString());
      out.writeUTF(shard.primary() == null ? "" : shard.primary().id());
      out.writeBoolean(shard.live());
      out.writeLong(shard.epoch());
      out.writeLong(shard.commitIndex());
      out.writeShort(shard.nodes().size());
      for (ClusterNode node : shard.nodes()) {
        out.writeUTF(node.id());
        out.writeUTF(node.ip());
        out.writeUTF(node.hostname());
        out.writeShort(node.port());
        out.writeShort(node.busPort());
        out.writeUTF(node.zone());
        out.writeBoolean(node.online());
      }
      out.writeShort(report.logs().size());
      for (String log : report.logs()) {
        out.writeUTF(log);
      }
      Move leaving = report.leaving();
      out.writeBoolean(leaving != null);
      if (leaving != null) {
        out.writeUTF(leaving.slots().toString());
        out.writeUTF(leaving.shard());
        out.writeUTF(leaving.id());
      }
      // Earlier releases stop reading here, and move slots over the addresses above.
      for (ClusterNode node : shard.nodes()) {
        node.announced().writeTo(out);
      }
      if (report.importing()) {
        out.writeBoolean(true);
      }
    } catch (IOException impossible) {
      throw new IllegalStateException(impossible);
    }
    return bytes.toByteArray();
  }

  static @Nullable Report decode(byte[] message) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(message))) {
      in.readByte();
      String id = in.readUTF();
      SlotSet slots = SlotSet.parseOrNone(in.readUTF());
      String primaryId = in.readUTF();
      boolean live = in.readBoolean();
      long epoch = in.readLong();
      long commitIndex = in.readLong();
      List<ClusterNode> nodes = new ArrayList<>();
      for (int left = in.readUnsignedShort(); left > 0; left--) {
        ClusterNode node =
            new ClusterNode(
                in.readUTF(),
                in.readUTF(),
                in.readUTF(),
                in.readUnsignedShort(),
                in.readUnsignedShort(),
                in.readUTF(),
                in.readBoolean());
        nodes.add(node);
      }
      List<String> logs = new ArrayList<>();
      for (int left = in.readUnsignedShort(); left > 0; left--) {
        logs.add(in.readUTF());
      }
      Move leaving =
          in.readBoolean()
              ? new Move(SlotSet.parseOrNone(in.readUTF()), in.readUTF(), in.readUTF())
              : null;
      if (in.available() > 0) {
        for (int i = 0; i < nodes.size(); i++) {
          nodes.set(i, nodes.get(i).announcing(Endpoint.readFrom(in)));
        }
      }
      ClusterNode primary =
          nodes.stream().filter(node -> node.id().equals(primaryId)).findFirst().orElse(null);
      return new Report(
          new ShardDescriptor(
              id, slots, nodes, primary, live && primary != null, epoch, commitIndex),
          List.copyOf(logs),
          leaving,
          in.available() > 0 && in.readBoolean());
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("another shard sent {} bytes that describe none: {}", message.length, e.toString());
      return null;
    }
  }
}
