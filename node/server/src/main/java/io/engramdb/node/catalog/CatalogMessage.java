package io.engramdb.node.catalog;

import java.nio.BufferUnderflowException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The messages of the catalog. Each may be lost or repeated; senders repeat their state. */
sealed interface CatalogMessage {
  void write(Fields.Writer out);

  /** Returns null for malformed bytes and for message types of later releases. */
  static @Nullable CatalogMessage decode(byte[] bytes) {
    Fields.Reader in = new Fields.Reader(bytes);
    try {
      return switch (in.text()) {
        case "member" -> MemberStatus.read(in);
        case "announcement" -> Announcement.read(in);
        case "report" -> Report.read(in);
        case "update" -> Update.read(in);
        case "proposal" -> Proposal.read(in);
        case "feature-query" -> new FeatureQuery(in.number());
        case "feature-vote" -> new FeatureVote(FeatureStatus.read(in));
        default -> null;
      };
    } catch (BufferUnderflowException | IllegalArgumentException malformed) {
      return null;
    }
  }

  /** Identifies the sending node, its shard and, for a primary, its epoch. */
  record Sender(String shard, long epoch, String member, String address) {

    void write(Fields.Writer out) {
      out.text(shard);
      out.number(epoch);
      out.text(member);
      out.text(address);
    }

    static Sender read(Fields.Reader in) {
      return new Sender(in.text(), in.number(), in.text(), in.text());
    }
  }

  /**
   * Between the data nodes of a shard.
   *
   * @param version the catalog version in effect, or -1 while the node serves no data
   */
  record MemberStatus(long featureVersion, long version) implements CatalogMessage {

    @Override
    public void write(Fields.Writer out) {
      out.text("member");
      out.number(featureVersion);
      out.number(version);
    }

    private static MemberStatus read(Fields.Reader in) {
      return new MemberStatus(in.number(), in.number());
    }
  }

  /** From a primary to the members that replay its log, which confirm the round with a vote. */
  record FeatureQuery(long round) implements CatalogMessage {

    @Override
    public void write(Fields.Writer out) {
      out.text("feature-query");
      out.number(round);
    }
  }

  /** From a member that replays the log to the data nodes of its shard. */
  record FeatureVote(FeatureStatus status) implements CatalogMessage {

    @Override
    public void write(Fields.Writer out) {
      out.text("feature-vote");
      status.write(out);
    }
  }

  /**
   * The catalog version in effect on a shard.
   *
   * @param conflicts users whose rules there differ from the catalog
   * @param configurationDiffers whether its configured users differ from those of the home shard
   */
  record ShardProgress(
      String shard, long version, List<String> conflicts, boolean configurationDiffers) {

    void write(Fields.Writer out) {
      out.text(shard);
      out.number(version);
      out.list(conflicts, out::text);
      out.flag(configurationDiffers);
    }

    static ShardProgress read(Fields.Reader in) {
      return new ShardProgress(in.text(), in.number(), in.list(in::text), in.flag());
    }
  }

  /**
   * From the home primary to all data nodes. Before the activation, id and version are 0.
   *
   * @param exceptions shards that lag or have conflicts; all others have this version
   * @param deniedRequest the newest request whose caller lacks permission on the home shard
   */
  record Announcement(
      Sender sender,
      long catalogId,
      long version,
      List<ShardProgress> exceptions,
      long deniedRequest,
      FeatureStatus features)
      implements CatalogMessage {

    /** The version that every shard has. */
    long commonVersion() {
      return exceptions.stream().mapToLong(ShardProgress::version).min().orElse(version);
    }

    @Override
    public void write(Fields.Writer out) {
      out.text("announcement");
      sender.write(out);
      out.number(catalogId);
      out.number(version);
      out.list(exceptions, each -> each.write(out));
      out.number(deniedRequest);
      features.write(out);
    }

    private static Announcement read(Fields.Reader in) {
      return new Announcement(
          Sender.read(in),
          in.number(),
          in.number(),
          in.list(() -> ShardProgress.read(in)),
          in.number(),
          FeatureStatus.read(in));
    }
  }

  /**
   * From each primary to the home primary.
   *
   * @param featureVersion the lowest among the shard's data nodes
   * @param version committed in the shard's log
   * @param confirmedVersion also applied by its replicas
   * @param configuredUsers digest of the users that the log does not define
   * @param addresses see {@link RegisteredShard}
   */
  record Report(
      Sender sender,
      long catalogId,
      long featureVersion,
      long version,
      long confirmedVersion,
      List<String> conflicts,
      String configuredUsers,
      List<String> addresses,
      FeatureStatus features)
      implements CatalogMessage {

    @Override
    public void write(Fields.Writer out) {
      out.text("report");
      sender.write(out);
      out.number(catalogId);
      out.number(featureVersion);
      out.number(version);
      out.number(confirmedVersion);
      out.list(conflicts, out::text);
      out.text(configuredUsers);
      out.list(addresses, out::text);
      features.write(out);
    }

    private static Report read(Fields.Reader in) {
      return new Report(
          Sender.read(in),
          in.number(),
          in.number(),
          in.number(),
          in.number(),
          in.list(in::text),
          in.text(),
          in.hasMore() ? in.list(in::text) : List.of(),
          FeatureStatus.read(in));
    }
  }

  /** From the home primary to a primary: all entries written after version {@code base}. */
  record Update(long base, CatalogHead head, List<CatalogEntry> entries) implements CatalogMessage {

    @Override
    public void write(Fields.Writer out) {
      out.text("update");
      out.number(base);
      head.write(out);
      out.list(entries, each -> each.write(out));
    }

    private static Update read(Fields.Reader in) {
      return new Update(in.number(), CatalogHead.read(in), in.list(() -> CatalogEntry.read(in)));
    }
  }

  /** From any data node to the home primary: writes computed from version {@code base}. */
  record Proposal(long catalogId, long request, long base, Caller caller, List<CatalogWrite> writes)
      implements CatalogMessage {

    @Override
    public void write(Fields.Writer out) {
      out.text("proposal");
      out.number(catalogId);
      out.number(request);
      out.number(base);
      caller.write(out);
      out.list(writes, each -> each.write(out));
    }

    private static Proposal read(Fields.Reader in) {
      return new Proposal(
          in.number(),
          in.number(),
          in.number(),
          Caller.read(in),
          in.list(() -> CatalogWrite.read(in)));
    }
  }
}
