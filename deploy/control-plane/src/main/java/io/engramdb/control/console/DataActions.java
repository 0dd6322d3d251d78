package io.engramdb.control.console;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Caller;
import io.engramdb.control.api.Role;
import io.engramdb.control.cluster.ClusterLocator;
import io.engramdb.control.lifecycle.ConsoleUser;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.platform.ClusterHandle;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;

/** Authorizes, audits and runs the console's actions on values, their history and indexes. */
final class DataActions {
  /** Separate from {@link NodeQueries}, so that blocked commands cannot hold up monitoring. */
  private static final int MAX_CONCURRENT = 8;

  private interface Handler<T> {
    T handle(DataRequest request) throws IOException;
  }

  private interface Action {
    Object run(Caller caller, String name, ConsoleRequest body);
  }

  private final ActionDispatcher api;
  private final ClusterLocator locator;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT);
  private final Map<String, Action> actions;

  DataActions(ActionDispatcher api, ClusterLocator locator) {
    this.api = api;
    this.locator = locator;
    KeyArchive archive = new KeyArchive();
    actions =
        Map.ofEntries(
            Map.entry("DescribeIndexes", forAnyKey(SearchIndexes::describe)),
            Map.entry("ExplainQuery", forAnyKey(SearchIndexes::explain)),
            Map.entry("QueryIndex", readingData(SearchIndexes::query)),
            Map.entry("ReadValue", readingData(ValueReader::read)),
            Map.entry("PlotSeries", readingData(SeriesPlot::read)),
            Map.entry("DescribeKeyHistory", readingData(archive::history)),
            Map.entry("ReadPastKey", readingData(archive::value)),
            Map.entry("RestoreKey", changingData(archive::restore)),
            Map.entry("EditKey", changingData(KeyEdit::new)),
            Map.entry("RenameKey", changingData(KeyRename::new)),
            Map.entry("RunCommands", changingData(CommandRun::new)),
            Map.entry("StartHotKeys", changingData(HotKeys::start)),
            Map.entry("StopHotKeys", changingData(HotKeys::stop)),
            Map.entry(
                "FindLargestKeys", readingData(request -> LargestKeys.find(request.nodes()))));
    api.redactForReadOnly(DataChange.KEYS, _ -> "(redacted)");
  }

  boolean handles(String action) {
    return actions.containsKey(action);
  }

  Object call(Caller caller, String action, byte[] body) {
    return Objects.requireNonNull(actions.get(action))
        .run(caller, action, ConsoleRequest.parse(body));
  }

  private Action forAnyKey(Handler<?> query) {
    return (caller, _, body) -> run(caller, body, query);
  }

  private Action readingData(Handler<?> query) {
    return (caller, _, body) -> {
      requireAdministrator(caller);
      return run(caller, body, query);
    };
  }

  /** The first entry precedes the change, because the two cannot commit together. */
  private Action changingData(Handler<DataChange> preparation) {
    return (caller, name, body) -> {
      String cluster = body.json().path("ClusterName").asText();
      Map<String, Object> details = new TreeMap<>();
      try {
        requireAdministrator(caller);
        return run(
            caller,
            body,
            request -> {
              DataChange change = preparation.handle(request);
              details.putAll(change.details());
              if (body.database() != 0) {
                details.put("Database", body.database());
              }
              api.audit(caller, name, cluster, details, "started");
              Object response = apply(change);
              api.audit(caller, name, cluster, details, change.outcome());
              return response;
            });
      } catch (ApiException e) {
        api.audit(caller, name, cluster, details, e.type());
        throw e;
      }
    };
  }

  private static Object apply(DataChange change) throws NodeConnection.Refusal {
    try {
      return change.apply();
    } catch (NodeConnection.Refusal e) {
      throw e;
    } catch (IOException e) {
      throw new ApiException(
          503,
          "Unconfirmed",
          "The cluster did not confirm the change: %s. Check the data before you repeat it."
              .formatted(e.getMessage()));
    }
  }

  private static void requireAdministrator(Caller caller) {
    if (caller.role() != Role.ADMINISTRATOR) {
      throw ApiException.denied("A read-only caller cannot read or change a cluster's data.");
    }
  }

  private Object run(Caller caller, ConsoleRequest body, Handler<?> handler) {
    Cluster cluster = locator.resources().runningCluster(body.text("ClusterName"));
    ClusterHandle handle = locator.handles().of(cluster);
    ApplicationLogin application =
        new ApplicationLogin(
            new ClusterNodes(locator.locate(cluster.name()), body.database()),
            ConsoleUser.of(cluster, handle.driver().login()));
    if (!permits.tryAcquire()) {
      throw new ApiException(503, "Busy", "Too many requests are running. Try again.");
    }
    try {
      return handler.handle(new DataRequest(caller, body, cluster, handle, application));
    } catch (NodeConnection.Refusal e) {
      throw new ApiException("CommandRefused", String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new ApiException(503, "Unavailable", "The cluster could not answer: " + e.getMessage());
    } finally {
      permits.release();
    }
  }
}
