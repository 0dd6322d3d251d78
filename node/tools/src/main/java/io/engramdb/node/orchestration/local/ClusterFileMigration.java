package io.engramdb.node.orchestration.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.engramdb.node.orchestration.Phase;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts format 1 of {@code cluster.json}, which identifies shards by position. The file itself
 * is rewritten only when the cluster changes, so the previous release can read it until then.
 */
final class ClusterFileMigration {

  private ClusterFileMigration() {}

  static void fromFormat1(ObjectNode file, ObjectMapper json) {
    List<String> ids = new ArrayList<>(List.of(file.required("shardId").asText()));
    file.path("otherShardIds").forEach(id -> ids.add(id.asText()));
    ObjectNode settings = file.withObjectProperty("settings");
    settings.put("shards", ids.size()).put("shardsPerNode", 1);
    settings.set("zones", json.valueToTree(ClusterSettings.DEFAULT_ZONES));

    int born = file.path("bornShards").asInt();
    int served =
        file.required("initialized").asBoolean()
            ? ids.size() - file.path("freshShards").asInt()
            : 0;
    ArrayNode shards = file.putArray("shards");
    for (int number = 0; number < ids.size(); number++) {
      ShardEntry shard =
          ShardEntry.create(
              number,
              ids.get(number),
              born == 0 ? ids.size() : born,
              settings.path("heap").asText());
      shards.add(json.<JsonNode>valueToTree(number < served ? shard.in(Phase.ACTIVE, 0) : shard));
    }

    int dataNodes = 0;
    for (JsonNode each : file.path("members")) {
      if (each instanceof ObjectNode member) {
        boolean joins = member.path("name").equals(file.at("/replacement/successor"));
        member
            .put("process", member.path("name").asText())
            .put(
                "portOffset",
                member.path("role").asText().equals(ClusterMember.DATA) ? dataNodes++ : 0)
            .put("phase", (joins ? Phase.NEW : Phase.ACTIVE).name())
            .put("replaces", joins ? file.at("/replacement/lost").asText() : null);
      }
    }
    file.remove(
        List.of(
            "shardId", "otherShardIds", "bornShards", "freshShards", "initialized", "replacement"));
    file.put("format", ClusterFile.FORMAT).put("nextShard", ids.size()).putArray("retired");
  }
}
