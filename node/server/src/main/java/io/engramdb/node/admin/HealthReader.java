package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.txlog.api.Member;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Reads the status for the admin API, with what needs the log's locks or the primary. */
public record HealthReader(ShardInvoker invoker, DurableShard durable, StatusReader reader) {

  private static final Duration PRIMARY_TIMEOUT = Duration.ofMillis(250);

  MemberStatus.Builder read() {
    MemberStatus.Builder result = invoker.call(reader::read);
    List<Member> logMembers = reader.log().members();
    for (MemberInfo.Builder member : result.getMembersBuilderList()) {
      member.addAllReplaced(StatusReader.replacedBy(member.getName(), logMembers));
    }
    return result
        .addAllRetired(reader.log().membership().retired())
        .setPromotable(result.getServing() && !result.getPrimary().isEmpty() && isPromotable());
  }

  /** Includes a node that was elected before it had replayed its log. */
  boolean isLoading() {
    ShardStatus status = reader.status();
    return invoker.call(() -> status.loading() || status.stateName().equals("catching-up"));
  }

  boolean isSilent(String member) {
    return invoker.call(() -> reader.silent().get().contains(member));
  }

  private boolean isPromotable() {
    ShardStatus status = reader.status();
    if (reader.log().membership().members().stream()
        .noneMatch(each -> each.name().equals(status.self().name()) && each.votes())) {
      return false;
    }
    long deadlineNs = System.nanoTime() + PRIMARY_TIMEOUT.toNanos();
    long question = invoker.call(durable::askPrimary);
    Supplier<Boolean> current = () -> status.isPrimary() || durable.hasWhatPrimaryHad(question);
    invoker.until(() -> current.get() || System.nanoTime() - deadlineNs > 0);
    return invoker.call(current);
  }
}
