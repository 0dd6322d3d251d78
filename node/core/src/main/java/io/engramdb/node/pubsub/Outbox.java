package io.engramdb.node.pubsub;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.PushMessage;
import io.engramdb.node.shard.CommitWaiter;
import io.engramdb.node.shard.MessageOutlet;
import io.engramdb.node.shard.Shard;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the messages that the running command, transaction or script sends to other clients.
 * They leave when the run is over, because only then is it known which record they must wait for.
 *
 * <p>The receivers of a message are fixed when it is added. At the end of the run, the message is
 * placed behind the replies that its receiver is still owed, and waits for the newest record,
 * whether that is committed or not. So nobody learns of a write before it is durable. If the record
 * is lost, the receiver's connection is closed. Messages for other nodes wait here for the same
 * record, and are dropped if it is lost. Shard thread only.
 */
final class Outbox implements MessageOutlet, CommitWaiter {

  private static final int MESSAGE_BYTES = 128;
  private static final int RECEIVER_BYTES = 12;

  private record Relayed(boolean sharded, Bytes channel, byte[] payload, long neededSequence) {}

  // Messages of the running command and their receivers, at equal places of two lists.
  private final ArrayList<ConnectedClient> receivers = new ArrayList<>();
  private final ArrayList<PushMessage> messages = new ArrayList<>();
  // The same for messages that need not wait for a record.
  private final ArrayList<ConnectedClient> earlyReceivers = new ArrayList<>();
  private final ArrayList<PushMessage> earlyMessages = new ArrayList<>();

  /** Messages of the running command for other nodes. */
  private final ArrayList<Relayed> relayed = new ArrayList<>();

  /** Messages for other nodes that wait for their record; bounded by the shard's budget. */
  private final ArrayDeque<Relayed> departing = new ArrayDeque<>();

  private final MessageRelay relay;
  private final Shard shard;
  private long parkedBytes;

  /** The heap that the messages of the running batch take. */
  private long collectedBytes;

  private boolean awaiting;
  private boolean woken;
  private Runnable ending = () -> {};
  private Runnable loss = () -> {};

  Outbox(Shard shard, MessageRelay relay) {
    this.shard = shard;
    this.relay = relay;
    shard.memory().budget().track(MemoryBudget.Use.REPLIES, () -> collectedBytes + parkedBytes);
  }

  /** Counts a message once, however many receivers follow each other in the list. */
  private void collect(ArrayList<PushMessage> list, PushMessage message) {
    boolean repeated = !list.isEmpty() && list.getLast() == message;
    list.add(message);
    charge(repeated ? RECEIVER_BYTES : MESSAGE_BYTES + HeapCost.ofArray(message.contentBytes()));
  }

  private void charge(long bytes) {
    collectedBytes += bytes;
    shard.memory().allocated(bytes);
  }

  /** Announces that messages will be added at the end of the run. */
  void wake() {
    shard.beginTurn();
    woken = true;
  }

  /**
   * Sets what to call at the end of each run, to add further messages, and when leadership is lost.
   */
  void attach(Runnable newEnding, Runnable newLoss) {
    ending = newEnding;
    loss = newLoss;
  }

  /** A message for one client. */
  void add(ConnectedClient receiver, PushMessage message) {
    shard.beginTurn();
    receivers.add(receiver);
    collect(messages, message);
  }

  /** A message that reveals nothing about data: it leaves at the end of the run. */
  void addEarly(ConnectedClient receiver, PushMessage message) {
    shard.beginTurn();
    earlyReceivers.add(receiver);
    collect(earlyMessages, message);
  }

  /** A published message for the other nodes. */
  void relay(boolean sharded, Bytes channel, byte[] payload) {
    if (relay != MessageRelay.NONE) {
      shard.beginTurn();
      relayed.add(new Relayed(sharded, channel, payload, 0));
      charge(MESSAGE_BYTES + HeapCost.ofArray(payload.length));
    }
  }

  @Override
  public boolean isEmpty() {
    return !waits() && earlyReceivers.isEmpty() && collectedBytes == 0;
  }

  @Override
  public boolean waits() {
    return !receivers.isEmpty() || !relayed.isEmpty() || woken;
  }

  @Override
  public void release(long neededSequence) {
    woken = false;
    ending.run();
    for (int i = 0; i < receivers.size(); i++) {
      receivers.get(i).push(messages.get(i), neededSequence);
    }
    receivers.clear();
    messages.clear();
    for (int i = 0; i < earlyReceivers.size(); i++) {
      earlyReceivers.get(i).push(earlyMessages.get(i), 0);
    }
    earlyReceivers.clear();
    earlyMessages.clear();
    for (Relayed message : relayed) {
      departing.add(new Relayed(message.sharded, message.channel, message.payload, neededSequence));
      park(message.payload.length);
    }
    collectedBytes = 0;
    relayed.clear();
    depart();
  }

  @Override
  public long mark() {
    return ((long) receivers.size() << Integer.SIZE) | relayed.size();
  }

  @Override
  public void discardSince(long mark) {
    int local = (int) (mark >>> Integer.SIZE);
    boolean dropsLocal = receivers.size() > local;
    receivers.subList(local, receivers.size()).clear();
    messages.subList(local, messages.size()).clear();
    relayed.subList((int) mark, relayed.size()).clear();
    if (dropsLocal) {
      // The tracking table has already forgotten the readers of any dropped invalidation.
      loss.run();
    }
  }

  @Override
  public Runnable savepoint() {
    int local = receivers.size();
    int early = earlyReceivers.size();
    int remote = relayed.size();
    return () -> {
      truncate(receivers, local);
      truncate(messages, local);
      truncate(earlyReceivers, early);
      truncate(earlyMessages, early);
      truncate(relayed, remote);
    };
  }

  private static void truncate(List<?> list, int size) {
    list.subList(size, list.size()).clear();
  }

  private void depart() {
    long committed = shard.state().leads() ? shard.pipeline().committedSequence() : Long.MAX_VALUE;
    while (!departing.isEmpty() && departing.getFirst().neededSequence <= committed) {
      Relayed message = departing.removeFirst();
      park(-message.payload.length);
      relay.send(message.sharded, message.channel, message.payload);
    }
    if (!departing.isEmpty() && !awaiting) {
      awaiting = true;
      shard.pipeline().await(departing.getFirst().neededSequence, this);
    }
  }

  private void park(long bytes) {
    parkedBytes += bytes;
    shard.clients().addParkedBytes(bytes);
  }

  // --- the shard's side

  @Override
  public void recordCommitted() {
    awaiting = false;
    depart();
  }

  @Override
  public void leadershipLost() {
    awaiting = false;
    departing.clear();
    park(-parkedBytes);
    receivers.clear();
    messages.clear();
    collectedBytes = 0;
    relayed.clear();
    loss.run();
  }
}
