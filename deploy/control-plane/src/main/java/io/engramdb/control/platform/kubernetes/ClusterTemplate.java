package io.engramdb.control.platform.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.base.TextLines;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.inventory.SpecCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The fields of a new cluster's spec for which the API has no parameter. */
public final class ClusterTemplate {
  private static final ObjectMapper YAML = new YAMLMapper();
  private static final List<String> FIELDS =
      List.of(
          "size.cpu",
          "size.storage",
          "size.storageClass",
          "dataTiering.storageClass",
          "zones",
          "tls.extraNames",
          "network.endpointServiceType",
          "network.endpointAnnotations",
          "network.externalTrafficPolicy",
          "pod");

  public static final ClusterTemplate EMPTY = new ClusterTemplate(YAML.createObjectNode());

  private final ClusterSpec spec;
  private final String flashStorageClass;

  private ClusterTemplate(ObjectNode fields) {
    flashStorageClass = fields.at("/dataTiering/storageClass").asText("");
    spec = YAML.convertValue(fields.without("dataTiering"), ClusterSpec.class);
  }

  /** Reads YAML or JSON. */
  public static ClusterTemplate read(Path file) throws IOException {
    try {
      JsonNode fields = YAML.readTree(TextLines.withoutMarks(Files.readAllBytes(file)));
      if (fields.isMissingNode() || fields.isNull()) {
        return EMPTY;
      }
      requireAllowed("", fields);
      ClusterTemplate template = new ClusterTemplate((ObjectNode) fields);
      SpecCheck.values(template.spec);
      return template;
    } catch (IllegalArgumentException | AdminException e) {
      throw new IOException(
          e.getCause() instanceof UnrecognizedPropertyException unknown
              ? "there is no field " + unknown.getPropertyName()
              : e.getMessage(),
          e);
    }
  }

  private static void requireAllowed(String prefix, JsonNode value) throws IOException {
    if (!value.isObject()) {
      throw new IOException("expected a mapping with some of " + String.join(", ", FIELDS));
    }
    for (var field : value.properties()) {
      String path = prefix + field.getKey();
      if (FIELDS.stream().anyMatch(allowed -> allowed.startsWith(path + "."))) {
        requireAllowed(path + ".", field.getValue());
      } else if (!FIELDS.contains(path)) {
        throw new IOException(path + " is not one of " + String.join(", ", FIELDS));
      }
    }
  }

  ClusterSpec spec() {
    return spec;
  }

  String flashStorageClass() {
    return flashStorageClass;
  }
}
