package io.engramdb.control.api;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Reserved nodes: their lists are empty, and the rest is refused. */
public final class UnsupportedActions {
  private static final String NO_RESERVATIONS = "Engram has no billing and no reserved nodes.";

  private UnsupportedActions() {}

  public static void register(ActionDispatcher api) {
    emptyList(api, "ReservedNode", "ReservationId", NO_RESERVATIONS);
    emptyList(api, "ReservedNodesOffering", "ReservedNodesOfferingId", NO_RESERVATIONS);
    api.write(
        "PurchaseReservedNodesOffering",
        JsonNode.class,
        refuse("ReservedNodesOfferingNotFoundFault", NO_RESERVATIONS));
  }

  private static void emptyList(ActionDispatcher api, String kind, String selector, String reason) {
    api.read(
        "Describe" + kind + "s",
        JsonNode.class,
        request -> {
          if (request.hasNonNull(selector)) {
            throw new ApiException(kind + "NotFoundFault", reason);
          }
          return Map.of(kind + "s", List.of());
        });
  }

  private static Function<JsonNode, Object> refuse(String type, String reason) {
    return _ -> {
      throw new ApiException(type, reason);
    };
  }
}
