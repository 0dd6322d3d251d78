package programs;

import java.util.function.Consumer;
import redis.clients.jedis.HostAndPort;

/** A server that the command line names; see ../../README.md. */
record Target(boolean isCluster, HostAndPort address) {
  static void forEach(String[] arguments, Consumer<Target> check) {
    for (String argument : arguments) {
      int port = Integer.parseInt(argument.substring(argument.indexOf(':') + 1));
      check.accept(new Target(argument.startsWith("cluster"), new HostAndPort("127.0.0.1", port)));
      System.out.println("ok " + argument);
    }
  }
}
