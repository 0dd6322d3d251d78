package io.engramdb.txlog.ratis;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.NullMarked;

/** Describes the entries of a log on disk, one line each. */
@NullMarked
final class LogDump {
  private LogDump() {}

  /** Passes on the lines, oldest first. Returns what it could not read. */
  static List<String> read(Path segments, Consumer<String> lines) throws IOException {
    List<String> problems = new ArrayList<>();
    List<SegmentFile> files = SegmentFile.list(segments);
    for (int i = 0; i < files.size(); i++) {
      SegmentFile file = files.get(i);
      SegmentScan scan = SegmentScan.of(file, (entry, _) -> lines.accept(describe(entry)));
      String problem =
          LogInspection.problemOf(file, scan, i + 1 < files.size() ? files.get(i + 1) : null);
      if (problem != null) {
        problems.add(file.path().getFileName() + ": " + problem);
      }
    }
    return problems;
  }

  private static String describe(LogEntryProto entry) throws IOException {
    String position = entry.getTerm() + ":" + entry.getIndex();
    if (!entry.hasStateMachineLogEntry()) {
      return position + " " + entry.getLogEntryBodyCase();
    }
    ByteString data = entry.getStateMachineLogEntry().getLogData();
    RecordEnvelope record = RecordEnvelope.header(data);
    return "%s %s epoch=%s sequence=%s bytes=%s%s"
        .formatted(
            position,
            record.kind(),
            record.epoch(),
            record.sequence(),
            RecordEnvelope.payload(data).length, // Verifies the record's own checksum.
            record.epoch() == entry.getTerm() ? "" : " REJECTED");
  }
}
