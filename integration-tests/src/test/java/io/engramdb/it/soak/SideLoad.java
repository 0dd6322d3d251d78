package io.engramdb.it.soak;

import java.io.IOException;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/** Clients that run beside the {@link Load} of each round, and have checks of their own. */
@NullMarked
interface SideLoad {
  void begin(int round) throws IOException;

  /** Injects the round's fault. A side load may know more kinds than the injector. */
  default void inject(Fault fault, FaultInjector injector, Random random) throws IOException {
    injector.inject(fault);
  }

  /** Stops the clients and checks their data. The fault has healed, and the load has ended. */
  void check() throws IOException;

  /** Runs slow checks, once all side loads have stopped and no longer add data or take the CPUs. */
  default void checkWithoutLoad() throws IOException {}

  /** Prints the totals of all rounds. */
  void print();
}
