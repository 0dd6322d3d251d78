package io.engramdb.node.region.link;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.LogReader.Page;
import io.engramdb.node.changes.SlotCodec;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.AsyncReply;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.DatabaseUse;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Traits;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.link.v1.Delivery;
import io.engramdb.node.region.link.v1.Hello;
import io.engramdb.node.security.ReadableKeys;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code CHANGES LINK} and {@code CHANGES PULL}, by which any node serves its region's peers. */
final class LinkCommands implements CommandFamily {
  static final String REFUSED = "REGIONREFUSED";

  /** Ten times the size with every other slot, and a cursor over a thousand shards. */
  private static final int MAX_HELLO_BYTES = 2 << 20;

  private static final byte[] EVERY_KEY = {'*'};
  private static final byte[] LINE_END = {'\r', '\n'};

  private final ServerFeature.Host host;
  private final Supplier<@Nullable RegionGroup> groups;
  private final OutgoingStreams streams;
  private final RegionRetention retention;
  private final LinkCounters counters;

  LinkCommands(
      ServerFeature.Host host,
      Supplier<@Nullable RegionGroup> groups,
      OutgoingStreams streams,
      RegionRetention retention,
      LinkCounters counters) {
    this.host = host;
    this.groups = groups;
    this.streams = streams;
    this.retention = retention;
    this.counters = counters;
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SERVER, FeatureVersion.EXTENSIONS).within("changes");
    Routing anyNode = Routing.ANY_NODE.forWholeCluster();
    table
        .read("link", "1.0.0", 3, List.of(), this::link)
        .flags(CommandFlag.NOSCRIPT, CommandFlag.NO_MULTI, CommandFlag.SKIP_MONITOR)
        .add(Traits.KEYLESS, anyNode, DatabaseUse.ALL);
    table
        .read("pull", "1.0.0", 4, List.of(), this::pull)
        .flags(CommandFlag.BLOCKING, CommandFlag.NOSCRIPT, CommandFlag.NO_MULTI)
        .flags(CommandFlag.SKIP_MONITOR, CommandFlag.SKIP_SLOWLOG)
        .add(Traits.KEYLESS, anyNode, DatabaseUse.ALL);
    table.topLevel();
  }

  private void link(ExecutionContext context, Args args, ReplyWriter reply) {
    requireEveryKey(context, args);
    CommandError malformed = CommandError.err("the handshake is malformed");
    if (args.length(2) > MAX_HELLO_BYTES) {
      throw malformed;
    }
    Hello hello;
    SlotSet slots;
    try {
      hello = Hello.parseFrom(args.copy(2));
      slots = SlotCodec.slots(hello.getSlotsList());
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw malformed;
    }
    if (slots.isEmpty() || hello.getOrigin() < 1 || hello.getOrigin() > Region.MAX_ID) {
      throw malformed;
    }
    admit(hello);
    reply.integer(streams.open(hello, slots));
  }

  /** The rights, the group and the terms may change while a stream is open. */
  private void pull(ExecutionContext context, Args args, ReplyWriter reply) {
    requireEveryKey(context, args);
    long id = args.longAt(2);
    OutgoingStream stream = streams.find(id, args.longAt(3));
    admit(stream.hello());
    context.defer(new PullReply(id, stream.next(), args.detached()));
  }

  /** A link that lacked some keys would make the regions differ without an error. */
  private static void requireEveryKey(ExecutionContext context, Args args) {
    List<byte[]> patterns = ReadableKeys.patterns(context.client(), args);
    if (patterns.stream().noneMatch(pattern -> Arrays.equals(pattern, EVERY_KEY))) {
      throw new CommandError("NOPERM", "A link's user must be allowed to read every key");
    }
  }

  private void admit(Hello hello) {
    String reason = refusal(hello);
    if (reason != null) {
      counters.refusals++;
      throw new CommandError(REFUSED, PeerStatus.oneLine(reason));
    }
  }

  private @Nullable String refusal(Hello hello) {
    RegionGroup group = groups.get();
    if (group == null) {
      return "the cluster at this address is in no group of regions";
    }
    String name = group.own().name();
    if (!group.id().equals(hello.getGroup())) {
      return "%s is in the group %s, not in %s".formatted(name, group.id(), hello.getGroup());
    }
    if (group.ownId() != hello.getSource()) {
      return String.format(
          Locale.ROOT,
          "this address belongs to %s (id %d), not to the region with the id %d",
          name,
          group.ownId(),
          hello.getSource());
    }
    Region reader = group.find(hello.getReader());
    if (reader == null || !group.serves(reader.id())) {
      return String.format(
          Locale.ROOT, "%s has no peer with the id %d, or is removing it", name, hello.getReader());
    }
    return LinkTerms.mismatch(name, LinkTerms.of(host), reader.name(), hello.getTermsMap());
  }

  /** One page of a stream. */
  private final class PullReply implements AsyncReply {
    private final long streamId;
    private final CompletableFuture<Page> page;
    private final Args request;
    private final long startNanos = System.nanoTime();
    private long sentBytes = -1;

    PullReply(long streamId, CompletableFuture<Page> page, Args request) {
      this.streamId = streamId;
      this.page = page;
      this.request = request;
    }

    @Override
    public CompletableFuture<?> completion() {
      return page;
    }

    @Override
    public Args request() {
      return request;
    }

    @Override
    public long startNanos() {
      return startNanos;
    }

    @Override
    public void write(ReplyWriter reply) {
      if (page.isCompletedExceptionally() && page.exceptionNow() instanceof CommandError error) {
        throw error;
      }
      Page result = page.resultNow();
      long size = result.chunks().stream().mapToLong(ByteString::size).sum();
      reply.array(2);
      reply.bulk(
          Delivery.newBuilder()
              .setCursor(result.cursor())
              .setBehind(result.behind())
              .setTimeMs(host.scheduler().wallMs())
              .setNeededMs(retention.neededMs())
              .setAcknowledgedTime(retention.acknowledgedTime())
              .setFeatureVersion(host.shard().keyspaces().features().current().number())
              .setEra(host.shard().time().era())
              .build()
              .toByteArray());
      reply.encoded(("$" + size + "\r\n").getBytes(US_ASCII));
      result.chunks().forEach(chunk -> reply.encoded(chunk.toByteArray()));
      reply.encoded(LINE_END);
      sentBytes = size;
    }

    /** The peer has sent further requests, which must not continue after a page that it lacks. */
    @Override
    public void ended() {
      if (sentBytes < 0) {
        streams.close(streamId);
      } else {
        counters.sentBytes += sentBytes;
      }
    }
  }
}
