package io.engramdb.node.engine;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The server that this shard follows, and how far: data that are replicated but stand in no
 * database. Belongs to {@link Keyspaces}, so it is always that of the data beside it, after a
 * failover, a rebuild or a restart as well. Shard thread only.
 */
public final class ReplicationSource implements ReplicatedState {

  /** What stands for a history while the data are the shard's own. */
  private static final String OWN_DATA = "-";

  /** What stands for a history while a part of the source's data is here. */
  private static final String LOADING = "?";

  private static final long NO_OFFSET = -1;
  private static final int WORDS = 5;
  private static final List<String> NOBODY = List.of("NO", "ONE");

  private String host = "";
  private int port;
  private String replicationId = OWN_DATA;
  private long offset = NO_OFFSET;
  private int database;

  /** The log says whom to follow, or that it is nobody. */
  private boolean decided;

  private long version;

  /** Whether there is somebody to follow. */
  public boolean exists() {
    return !host.isEmpty();
  }

  /** Whether the log has said anything of this; if not, the configuration may. */
  public boolean isDecided() {
    return decided;
  }

  public String host() {
    return host;
  }

  public int port() {
    return port;
  }

  /** Whether the data are an unknown part of the source's. */
  public boolean isLoading() {
    return replicationId.equals(LOADING);
  }

  /** Whether the data are those of the source at {@link #offset}. */
  public boolean isReached() {
    return offset != NO_OFFSET;
  }

  /** Identity of the history that {@link #offset} belongs to. */
  public String replicationId() {
    return replicationId;
  }

  public long offset() {
    return offset;
  }

  /** The database that the source had selected there. */
  public int database() {
    return database;
  }

  /** Is another one whenever another server is to be followed, or nobody, or this is other data. */
  public long version() {
    return version;
  }

  /** What {@link #load} takes, a word each; none if the log has said nothing. */
  public List<String> words() {
    if (!exists()) {
      return decided ? NOBODY : List.of();
    }
    return words(host, port, replicationId, offset, database);
  }

  /** As {@link #words()}, if nobody is followed. */
  public static List<String> ofNobody() {
    return NOBODY;
  }

  /** As {@link #words()}, for a server of which there are no data yet. */
  public static List<String> ofServer(String host, long port) {
    return words(host, port, OWN_DATA, NO_OFFSET, 0);
  }

  /** As {@link #words()}, for a server of whose data a part is here. */
  public static List<String> ofLoading(String host, long port) {
    return words(host, port, LOADING, NO_OFFSET, 0);
  }

  /** As {@link #words()}, for a server whose data are here as of an offset. */
  public static List<String> ofReached(
      String host, long port, String id, long offset, long database) {
    return words(host, port, id, offset, database);
  }

  private static List<String> words(String host, long port, String id, long offset, long database) {
    return List.of(host, "" + port, id, "" + offset, "" + database);
  }

  /** The words as the log has them. */
  public static byte[][] encoded(List<String> words) {
    return words.stream()
        .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
        .toArray(byte[][]::new);
  }

  /** Takes over what {@link #words} has given. */
  public void load(List<String> words) {
    boolean nobody = words.size() <= NOBODY.size();
    String newHost = nobody ? "" : words.get(0);
    int newPort = nobody ? 0 : Integer.parseInt(words.get(1));
    if (!newHost.equals(host) || newPort != port) {
      version++;
    }
    host = newHost;
    port = newPort;
    replicationId = nobody ? OWN_DATA : words.get(2);
    offset = nobody ? NO_OFFSET : Long.parseLong(words.get(3));
    database = nobody ? 0 : Integer.parseInt(words.get(4));
    decided = !words.isEmpty();
  }

  @Override
  public String name() {
    return "source";
  }

  /** The words are reversed, because the host is unchecked and may contain spaces. */
  @Override
  public List<byte[]> saveRows() {
    return decided
        ? List.of(String.join(" ", words().reversed()).getBytes(StandardCharsets.US_ASCII))
        : List.of();
  }

  @Override
  public void loadRows(List<byte[]> rows) {
    load(
        rows.isEmpty()
            ? List.of()
            : List.of(new String(rows.getLast(), StandardCharsets.US_ASCII).split(" ", WORDS))
                .reversed());
  }

  /** The size is small. */
  @Override
  public long heapBytes() {
    return 0;
  }

  /** Whoever follows must look anew: the data are not those that it has written to. */
  @Override
  public void takeOver(ReplicatedState other) {
    load(((ReplicationSource) other).words());
    version++;
  }
}
