package io.engramdb.node.sim;

import io.engramdb.txlog.api.Member;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Grows and shrinks a shard between one and five data nodes, one member at a time. A node joins
 * without a vote and gets one when it has caught up. As in the real log, a primary never removes
 * itself: if it failed halfway, a shard of two could elect nobody.
 */
final class MemberChanges {
  private static final long POLL_NANOS = 100_000_000;
  private static final int MAX_NODES = 5;

  /** A membership to propose while the primary is ready, and what follows its commit. */
  private record Step(List<Member> members, Predicate<SimNode> ready, Runnable then) {}

  private final SimWorld world;
  private final Random random;
  private Step step;
  private int completed;
  private boolean stopped;

  MemberChanges(SimWorld world, Random random) {
    this.world = world;
    this.random = random;
  }

  void start() {
    world.log().schedule(POLL_NANOS, this::poll);
  }

  /** The running change continues. */
  void stop() {
    stopped = true;
  }

  boolean isIdle() {
    return step == null;
  }

  int completed() {
    return completed;
  }

  private void poll() {
    start();
    SimNode primary = world.leading();
    if (primary == null) {
      return;
    }
    if (step == null && !stopped && random.nextInt(4) == 0) {
      List<SimNode> nodes = world.nodes();
      if (nodes.size() == 1 || (nodes.size() < MAX_NODES && random.nextBoolean())) {
        add();
      } else {
        remove(nodes.get(random.nextInt(nodes.size())));
      }
    }
    primary.scheduler().execute(() -> propose(primary));
  }

  private void add() {
    String name = "added" + completed;
    Member voter = new Member(name, "sim", 10 + completed, Member.Role.DATA);
    Member learner = new Member(name, "sim", voter.port(), Member.Role.LISTENER);
    world.log().introduce(voter);
    SimNode node =
        world.addNode(name, SimWorld.Shape.drawn(random), 0, new Random(random.nextLong()));
    world.start(node);
    Step promotion =
        new Step(with(voter), _ -> node.shard().state().showsData(), () -> completed++);
    step = new Step(with(learner), _ -> true, () -> step = promotion);
  }

  private List<Member> with(Member added) {
    return Stream.concat(world.members().stream(), Stream.of(added)).toList();
  }

  private void remove(SimNode node) {
    long patienceNs = world.log().nowNs() + 20 * POLL_NANOS;
    step =
        new Step(
            world.members().stream().filter(each -> !each.name().equals(node.name())).toList(),
            primary -> {
              if (!primary.equals(node)) {
                return true;
              }
              if (world.log().nowNs() < patienceNs) {
                node.durable().handOver(null, 1000, _ -> {});
              } else {
                // A successor whose clock is far ahead keeps handing leadership back.
                cancelRemoval();
              }
              return false;
            },
            () -> {
              world.removeNode(node);
              completed++;
            });
  }

  /** Commits the old members again, because an earlier primary may have proposed the removal. */
  private void cancelRemoval() {
    step = new Step(List.copyOf(world.members()), _ -> true, () -> {});
  }

  private void propose(SimNode primary) {
    Step proposed = step;
    if (proposed != null && proposed.ready().test(primary)) {
      // After a failure the next poll proposes it again.
      var _ =
          primary
              .durable()
              .log()
              .changeMembers(proposed.members())
              .thenRun(() -> world.log().schedule(0, () -> committed(proposed)));
    }
  }

  private void committed(Step done) {
    if (done.equals(step)) {
      step = null;
      world.members().clear();
      world.members().addAll(done.members());
      done.then().run();
    }
  }
}
