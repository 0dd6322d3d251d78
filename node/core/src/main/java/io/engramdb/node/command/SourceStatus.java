package io.engramdb.node.command;

/**
 * The link of a primary to the server that it follows, for INFO and ROLE.
 *
 * @param lastHeardMs when the source said something last, Unix milliseconds; 0: not yet
 * @param downSinceMs when the link was lost, or was first wanted; 0 while it is up
 * @param snapshotBytes of the snapshot that is loaded, as announced; 0 if the source does not say
 * @param loadedBytes of it
 * @param receivedOffset of the source, behind what was received; -1 before the first snapshot
 * @param appliedOffset of the source, behind what is committed here; -1 before the first snapshot
 * @param receivedLogIndex position of the source's log, behind what was received, if the source is
 *     of this make; else -1
 * @param logIndex position of the source's log that is committed here, if the source is of this
 *     make; else -1
 * @param lastError why there was no link last; empty if there is one
 */
public record SourceStatus(
    Link link,
    long lastHeardMs,
    long downSinceMs,
    long snapshotBytes,
    long loadedBytes,
    long receivedOffset,
    long appliedOffset,
    long receivedLogIndex,
    long logIndex,
    String lastError) {

  /** A link's state, as ROLE names it. */
  public enum Link {
    CONNECT("connect"),
    CONNECTING("connecting"),
    SYNC("sync"),
    CONNECTED("connected");

    private final String wireName;

    Link(String wireName) {
      this.wireName = wireName;
    }

    public String wireName() {
      return wireName;
    }
  }
}
