package io.engramdb.node.server;

/** What happens when a member ends. Called from any thread, possibly several times. */
interface MemberExit {

  /** For the only member of a process, which ends with it. */
  MemberExit PROCESS =
      new MemberExit() {
        @Override
        public void stopped() {
          ProcessEnd.halt(ProcessEnd.STOPPED);
        }

        @Override
        public void logFailed(int exitCode, Throwable cause) {
          ProcessEnd.logFailed(exitCode, cause);
        }
      };

  /** The member has stopped on request. */
  void stopped();

  /** The member's log cannot continue, or its shard refuses the member. */
  void logFailed(int exitCode, Throwable cause);
}
