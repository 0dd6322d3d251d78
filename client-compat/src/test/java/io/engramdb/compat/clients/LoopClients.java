package io.engramdb.compat.clients;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.compat.clients.CountingLoop.Mode;
import io.engramdb.compat.clients.CountingLoop.Script;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.NodeProcess;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.NestedMultiOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.util.SafeEncoder;

/** Runs {@link CountingLoop}s with real clients, each loop on a connection of its own. */
@NullMarked
final class LoopClients implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final Duration PACE = Duration.ofMillis(20);

  /** The only changed setting of any client: the default of 2 s can end during an election. */
  private static final int JEDIS_TIMEOUT_MS = 15_000;

  private interface Step {
    Object run(List<List<String>> commands) throws Exception;
  }

  private final RedisClient lettuce = RedisClient.create();
  private final List<Jedis> jedis = new ArrayList<>();
  private final List<Process> programs = new ArrayList<>();
  private volatile boolean running = true;
  private volatile boolean suspended;

  /** Starts a program that speaks the protocol of {@code clients/README.md}. */
  void startProgram(List<String> command, List<CountingLoop> loops) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    List<Script> scripts = loops.stream().map(loop -> loop.script).toList();
    builder.environment().put("LOOPS", new ObjectMapper().writeValueAsString(scripts));
    Process program = builder.start();
    programs.add(program);
    Thread.ofPlatform().daemon().start(() -> readReports(program, loops));
  }

  private static void readReports(Process program, List<CountingLoop> loops) {
    String end = "the program has exited";
    try (Stream<String> lines = program.inputReader(StandardCharsets.UTF_8).lines()) {
      lines.forEach(
          line -> {
            String[] words = line.split(" ", 3);
            CountingLoop loop = loops.get(Integer.parseInt(words[1]));
            if (words[0].equals("replied")) {
              loop.replied(words[2]);
            } else {
              loop.failed(words[2]);
            }
          });
    } catch (RuntimeException unreadable) {
      end = unreadable.toString();
    }
    for (CountingLoop loop : loops) {
      loop.failed(end);
    }
  }

  void startLettuce(CountingLoop loop) {
    RedisURI address = RedisURI.create(HOST, loop.script.port());
    if (loop.script.mode() != Mode.SUBSCRIPTION) {
      StatefulRedisConnection<String, String> connection = lettuce.connect(address);
      repeat(loop, commands -> send(connection, loop.script.mode(), commands));
      return;
    }
    StatefulRedisPubSubConnection<String, String> connection = lettuce.connectPubSub(address);
    connection.addListener(
        new RedisPubSubAdapter<>() {
          @Override
          public void message(String channel, String message) {
            loop.replied(message);
          }
        });
    connection.sync().subscribe(loop.script.key());
  }

  private static Object send(
      StatefulRedisConnection<String, String> connection, Mode mode, List<List<String>> commands)
      throws InterruptedException, ExecutionException {
    if (mode == Mode.TRANSACTION) {
      connection.sync().multi();
    }
    List<RedisFuture<List<Object>>> sent = new ArrayList<>();
    for (List<String> words : commands) {
      CommandArgs<String, String> arguments =
          new CommandArgs<>(StringCodec.UTF8).addValues(argumentsOf(words));
      CommandType type = CommandType.valueOf(words.getFirst());
      sent.add(
          connection.async().dispatch(type, new NestedMultiOutput<>(StringCodec.UTF8), arguments));
      if (mode == Mode.SINGLY) {
        sent.getLast().get();
      }
    }
    if (mode == Mode.TRANSACTION) {
      return connection.sync().exec().stream().toList();
    }
    List<Object> replies = new ArrayList<>();
    for (RedisFuture<List<Object>> reply : sent) {
      replies.add(reply.get());
    }
    return replies;
  }

  void startJedis(CountingLoop loop) {
    Jedis connection = new Jedis(HOST, loop.script.port(), JEDIS_TIMEOUT_MS);
    jedis.add(connection);
    repeat(loop, commands -> SafeEncoder.encodeObject(send(connection, loop, commands)));
  }

  private static List<Object> send(
      Jedis connection, CountingLoop loop, List<List<String>> commands) {
    return switch (loop.script.mode()) {
      case SINGLY -> commands.stream().map(words -> call(connection, words)).toList();
      case PIPELINE -> {
        Pipeline pipeline = connection.pipelined();
        commands.forEach(words -> pipeline.sendCommand(jedisType(words), argumentsOf(words)));
        yield pipeline.syncAndReturnAll();
      }
      case TRANSACTION -> {
        Transaction transaction = connection.multi();
        commands.forEach(words -> transaction.sendCommand(jedisType(words), argumentsOf(words)));
        yield transaction.exec();
      }
      case SUBSCRIPTION -> {
        connection.subscribe(
            new JedisPubSub() {
              @Override
              public void onMessage(String channel, String message) {
                loop.replied(message);
              }
            },
            loop.script.key());
        throw new IllegalStateException("the subscription has ended");
      }
    };
  }

  private static Object call(Jedis connection, List<String> words) {
    Protocol.Command type = jedisType(words);
    return type == Protocol.Command.BLMOVE
        ? connection.sendBlockingCommand(type, argumentsOf(words))
        : connection.sendCommand(type, argumentsOf(words));
  }

  private static Protocol.Command jedisType(List<String> words) {
    return Protocol.Command.valueOf(words.getFirst());
  }

  private static String[] argumentsOf(List<String> words) {
    return words.stream().skip(1).toArray(String[]::new);
  }

  private void repeat(CountingLoop loop, Step step) {
    Thread.ofPlatform()
        .daemon()
        .name(loop.script.key())
        .start(
            () -> {
              try {
                for (long number = 1; running; number++) {
                  loop.replied(String.valueOf(step.run(loop.script.commandsOf(number))));
                  do {
                    Await.pause(PACE.toNanos());
                  } while (suspended);
                }
              } catch (Exception error) {
                loop.failed(error.toString());
              }
            });
  }

  /** Leaves the CPUs to a task. The connections stay open. */
  void suspendFor(Runnable task) {
    List<NodeProcess> processes = programs.stream().map(NodeProcess::of).toList();
    suspended = true;
    try {
      processes.forEach(NodeProcess::pause);
      task.run();
      processes.forEach(NodeProcess::resume);
    } finally {
      suspended = false;
    }
  }

  @Override
  public void close() {
    running = false;
    programs.forEach(Process::destroyForcibly);
    lettuce.shutdown();
    jedis.forEach(Jedis::close);
  }
}
