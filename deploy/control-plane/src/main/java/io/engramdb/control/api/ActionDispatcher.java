package io.engramdb.control.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Authorizes, parses and runs actions, for the signed API and the console alike. */
public final class ActionDispatcher {
  public static final String TARGET_PREFIX = "AmazonMemoryDB.";

  /** Makes changes durable and records who asked for them. */
  public interface Auditor {
    /** Runs the change in one transaction with its audit entry. */
    Object commit(Caller caller, String action, JsonNode request, Supplier<Object> change);

    void refused(Caller caller, String action, JsonNode request, String errorType);

    void add(Caller caller, String action, String resource, String outcome);

    void append(Caller caller, String action, String resource, JsonNode request, String outcome);
  }

  private record Action<T>(
      boolean writes, Class<T> type, Consumer<T> precheck, BiFunction<Caller, T, ?> handler) {
    Supplier<Object> prepare(Caller caller, JsonNode json) {
      T request = RequestParser.bind(json, type);
      precheck.accept(request);
      return () -> handler.apply(caller, request);
    }
  }

  private final Map<String, Action<?>> actions = new HashMap<>();
  private final Map<String, UnaryOperator<String>> redactions = new HashMap<>();
  private final Auditor auditor;
  private final Runnable afterWrite;

  public ActionDispatcher(Auditor auditor, Runnable afterWrite) {
    this.auditor = auditor;
    this.afterWrite = afterWrite;
  }

  /** Registers an action that any key may call. */
  public <T> void read(String name, Class<T> request, Function<T, ?> handler) {
    actions.put(name, new Action<>(false, request, _ -> {}, (_, bound) -> handler.apply(bound)));
  }

  /** Registers an action that changes nothing, and decides itself who may call it. */
  public <T> void readWithCaller(String name, Class<T> request, BiFunction<Caller, T, ?> handler) {
    actions.put(name, new Action<>(false, request, _ -> {}, handler));
  }

  /** Registers an action for administrators. The handler holds the store, so it must be quick. */
  public <T> void write(String name, Class<T> request, Function<T, ?> handler) {
    write(name, request, _ -> {}, handler);
  }

  /** The precheck runs before the transaction and may wait for a cluster. */
  public <T> void write(
      String name, Class<T> request, Consumer<T> precheck, Function<T, ?> handler) {
    actions.put(name, new Action<>(true, request, precheck, (_, bound) -> handler.apply(bound)));
  }

  /** Registers an action for administrators whose result depends on the caller. */
  public <T> void writeWithCaller(String name, Class<T> request, BiFunction<Caller, T, ?> handler) {
    actions.put(name, new Action<>(true, request, _ -> {}, handler));
  }

  /** Redacts a text member wherever it occurs in a response to a read-only key. */
  public void redactForReadOnly(String member, UnaryOperator<String> redaction) {
    redactions.put(member, redaction);
  }

  public boolean has(String name) {
    return actions.containsKey(name);
  }

  public JsonNode call(Caller caller, String name, byte[] body) {
    Action<?> action = actions.get(name);
    if (action == null) {
      throw new ApiException("UnknownOperationException", "There is no action " + name + ".");
    }
    if (caller.role() == Role.LOGIN) {
      // The endpoint audits this with merged repeats, so that it cannot push entries out.
      throw ApiException.denied(
          "Access key %s can only log in to clusters and cannot call %s."
              .formatted(caller.accessKeyId(), name));
    }
    JsonNode request = RequestParser.parse(body);
    JsonNode response =
        Json.MAPPER.valueToTree(
            action.writes()
                ? change(caller, name, action, request)
                : action.prepare(caller, request).get());
    if (caller.role() == Role.READ_ONLY) {
      redactions.forEach(
          (member, redaction) -> {
            for (JsonNode parent : response.findParents(member)) {
              ((ObjectNode) parent).put(member, redaction.apply(parent.get(member).asText()));
            }
          });
    }
    return response;
  }

  /** Records something that is not an action, such as a login. */
  public void audit(Caller caller, String action, String resource, String outcome) {
    auditor.add(caller, action, resource, outcome);
  }

  /** As above, with details that contain no secrets. */
  public void audit(Caller caller, String action, String resource, Object details, String outcome) {
    auditor.append(caller, action, resource, Json.MAPPER.valueToTree(details), outcome);
  }

  private Object change(Caller caller, String name, Action<?> action, JsonNode request) {
    try {
      if (caller.role() != Role.ADMINISTRATOR) {
        throw ApiException.denied(
            "The caller %s is read-only and cannot call %s.".formatted(caller.accessKeyId(), name));
      }
      Object response = auditor.commit(caller, name, request, action.prepare(caller, request));
      afterWrite.run();
      return response;
    } catch (ApiException e) {
      auditor.refused(caller, name, request, e.type());
      throw e;
    }
  }
}
