package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.MemberRefusedException;
import io.engramdb.txlog.api.TxLogConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Asks the other members to be taken in, for as long as this one is none of them. Thereby they
 * learn where it is, and it learns whether its name is new.
 *
 * <p>That must be known before a leader may speak to it. Suppose a voter has lost its disk and is
 * started as one that joins, under its old name: the leader would go on with it as if nothing had
 * happened, and it would vote without the memory of what it has promised. A majority of the voters
 * must have said that the name is new, because a single one may have missed a change of members.
 * What they said is kept in the directory, and so is lost with it.
 */
final class Admission implements AutoCloseable {
  private static final int MAGIC = 0x454C4554;
  private static final long ASK_MS = 500;

  /** Well below an election timeout. */
  private static final long WATCH_MS = 20;

  private final Member self;
  private final List<Member> others;

  /** The configured voters and those that members have named. */
  private final Map<String, Member> contacts = new LinkedHashMap<>();

  private final Path file;
  private final MemberRpc rpc;
  private final Consumer<IOException> onRefused;
  private final Set<String> welcomedBy = new HashSet<>();
  private final ScheduledExecutorService thread;
  private boolean letIn;

  /**
   * Nobody is asked yet.
   *
   * @param file remembers that the name was new
   * @param onRefused hears why this member can't join
   */
  Admission(TxLogConfig config, Path file, MemberRpc rpc, Consumer<IOException> onRefused) {
    self = config.selfMember();
    others =
        config.members().stream()
            .filter(each -> each.votes() && !each.name().equals(self.name()))
            .toList();
    others.forEach(each -> contacts.put(each.name(), each));
    this.file = file;
    this.rpc = rpc;
    this.onRefused = onRefused;
    letIn = isLetIn(file);
    thread =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("log-join-" + self.name()).daemon().factory());
  }

  static boolean isLetIn(Path file) {
    return Files.exists(file);
  }

  void begin(ElectionPause pause) {
    // Ratis drops a transfer's election that arrives before the next watch has ended the pause.
    rpc.gate().onAskedToLead(() -> endsPause(pause));
    // One task schedules both, because the watch may end the executor at once.
    thread.execute(
        () -> {
          thread.scheduleWithFixedDelay(() -> watch(pause), 0, WATCH_MS, TimeUnit.MILLISECONDS);
          thread.scheduleWithFixedDelay(this::ask, 0, ASK_MS, TimeUnit.MILLISECONDS);
        });
  }

  private void watch(ElectionPause pause) {
    if (endsPause(pause)) {
      rpc.gate().onAskedToLead(() -> {});
      thread.shutdownNow();
    }
  }

  private synchronized boolean endsPause(ElectionPause pause) {
    boolean member = MemberGate.find(rpc.gate().members(), self.name()) != null;
    return pause.set(!member) && member;
  }

  private void ask() {
    for (Member other : contacts.values()) {
      rpc.askToJoin(other, self)
          .whenComplete(
              (verdict, failure) -> {
                if (failure == null) {
                  onThread(() -> heard(other.name(), verdict));
                }
              });
    }
  }

  private void onThread(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException e) {
      // It has joined, or the log is closed.
    }
  }

  private void heard(String from, JoinReply reply) {
    // The configuration may name former or future members, so a member's own list takes precedence.
    List<Member> voters =
        MemberGate.find(reply.members(), from) == null
            ? others
            : reply.members().stream().filter(Member::votes).toList();
    for (Member voter : voters) {
      if (!voter.name().equals(self.name()) && contacts.putIfAbsent(voter.name(), voter) == null) {
        rpc.addRaftPeers(List.of(Membership.peer(voter)));
      }
    }
    String verdict = reply.refusal();
    if (letIn) {
      // Who says now that the name is known means this very member.
      return;
    }
    if (!verdict.isEmpty()) {
      thread.shutdownNow();
      onRefused.accept(new MemberRefusedException(verdict));
      return;
    }
    welcomedBy.add(from);
    if (2 * voters.stream().filter(each -> welcomedBy.contains(each.name())).count()
        > voters.size()) {
      try {
        ChecksummedFile.write(file, MAGIC, new byte[0]);
        letIn = true;
        rpc.gate().letIn();
      } catch (IOException e) {
        thread.shutdownNow();
        onRefused.accept(e);
      }
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    Workers.awaitEnd(thread, "the request to join");
  }
}
