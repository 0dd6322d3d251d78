package io.engramdb.node.transaction.commands;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.commands.SortPattern;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.value.ValueType;
import io.engramdb.node.transaction.common.Resp;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Plans a valid SORT. A large source is sorted on its own shard, unless other keys decide its
 * order. Of the keys that patterns name, only the strings and fields that are used travel.
 */
final class Sorting {
  private final Operands operands;
  private final Args args;
  private final DatabaseKey source;

  /** The request without GET and STORE. */
  private final RequestBuilder selection;

  /** The request with only GET and STORE, for elements that are already selected. */
  private final RequestBuilder projection;

  private final List<SortPattern> gets = new ArrayList<>();
  private @Nullable SortPattern by;

  Sorting(Operands operands) {
    this.operands = operands;
    args = operands.command.args();
    source = operands.sources().getFirst();
    selection = new RequestBuilder("sort_ro", source);
    projection = new RequestBuilder(operands.command.spec().name(), source).add("BY").add("nosort");
    parseOptions();
  }

  private void parseOptions() {
    boolean unsorted = false;
    boolean stores = false;
    byte[] order = null;
    for (int at = 2; at < args.count(); at++) {
      if (args.is(at, "BY")) {
        order = args.copy(++at);
        unsorted |= !new SortPattern(order).hasStar();
      } else if (args.is(at, "GET")) {
        projection.addAll(args, at, at + 2);
        gets.add(new SortPattern(args.copy(++at)));
      } else if (args.is(at, "STORE")) {
        projection.add("STORE").add(args.copy(++at));
        stores = true;
      } else {
        selection.add(args.copy(at));
      }
    }
    if (unsorted
        && stores
        && operands.exists(source)
        && operands.summary(source).type().equals(ValueType.SET.wireName())) {
      // As in the handler, what is stored must not depend on the order of a set.
      selection.add("ALPHA");
    } else if (unsorted) {
      selection.add("BY").add("nosort");
    } else if (order != null) {
      selection.add("BY").add(order);
      by = new SortPattern(order);
    }
  }

  CompletableFuture<GatherPlan> plan() {
    boolean overwritesSource =
        operands.command.keys().stream().skip(1).anyMatch(use -> use.key().equals(source));
    if (by == null && operands.isLarge(source) && !overwritesSource) {
      return operands
          .askShard(source, selection)
          .thenCompose(this::project)
          .thenApply(_ -> GatherPlan.of(projection.toArgs()));
    }
    RequestBuilder all = new RequestBuilder("sort_ro", source).add("BY").add("nosort");
    return operands
        .fetchLarge(List.of(source))
        .thenCompose(_ -> fetchNamedBy(by == null ? List.of() : List.of(by), all))
        .thenCompose(_ -> fetchNamedBy(gets, selection))
        .thenApply(_ -> GatherPlan.of(args));
  }

  private CompletableFuture<?> project(byte[] selected) {
    List<byte[]> elements =
        operands.refuses(selected) ? List.of() : RequestBuilder.ofReply(selected);
    operands.beginExcerpt(source, ValueType.LIST.wireName());
    operands.extendExcerpt(source, "rpush", elements);
    return fetchNamed(gets, elements);
  }

  /** If the read fails, so will the handler. */
  private CompletableFuture<?> fetchNamedBy(List<SortPattern> patterns, RequestBuilder read) {
    byte[] reply = patterns.isEmpty() ? null : operands.evaluate(read.toArgs());
    return fetchNamed(
        patterns,
        reply == null || EncodedReply.isError(reply) ? List.of() : RequestBuilder.ofReply(reply));
  }

  private CompletableFuture<?> fetchNamed(List<SortPattern> patterns, List<byte[]> elements) {
    return Operands.all(
        patterns.stream()
            .filter(SortPattern::hasStar)
            .flatMap(
                pattern ->
                    elements.stream()
                        .map(
                            element ->
                                new DatabaseKey(
                                    source.database(), Bytes.wrap(pattern.keyOf(element))))
                        .distinct()
                        .filter(key -> !key.equals(source))
                        .map(key -> fetch(key, pattern.field()))));
  }

  private CompletableFuture<?> fetch(DatabaseKey key, byte @Nullable [] field) {
    RequestBuilder read =
        field == null ? new RequestBuilder("get", key) : new RequestBuilder("hget", key).add(field);
    return operands
        .fetchType(key)
        .thenAcceptBoth(
            operands.askShard(key, read),
            (_, reply) -> {
              if (EncodedReply.isError(reply) || Resp.isNil(reply)) {
                return;
              }
              if (field == null) {
                operands.extendExcerpt(key, "set", List.of(Resp.bulk(reply)));
              } else {
                operands.extendExcerpt(key, "hset", List.of(field, Resp.bulk(reply)));
              }
            });
  }
}
