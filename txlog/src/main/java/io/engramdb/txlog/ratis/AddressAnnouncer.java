package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.wire.Lane;
import io.engramdb.txlog.wire.WireLink;
import io.engramdb.txlog.wire.WireLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the log address of a member that has moved to the other members, which then need no
 * restart. It repeats the announcement because they keep it only in memory. It uses connections of
 * its own, since earlier releases close a connection on this frame. Runs on the control thread and
 * ends with it.
 */
@NullMarked
final class AddressAnnouncer {
  private static final Logger LOG = LoggerFactory.getLogger(AddressAnnouncer.class);
  private static final long INTERVAL_MS = 500;

  private final MemberEndpoint endpoint;
  private final WireLoop control;
  private final MemberGate gate;
  private final MemberAddresses addresses;
  private final Map<String, WireLink> links = new HashMap<>();

  AddressAnnouncer(
      MemberEndpoint endpoint, WireLoop control, MemberGate gate, MemberAddresses addresses) {
    this.endpoint = endpoint;
    this.control = control;
    this.gate = gate;
    this.addresses = addresses;
  }

  /**
   * Logs each address that differs from the membership, and starts announcing if this member has
   * ever moved. Called by the thread that starts the log.
   *
   * @param marker empty file that records a move, so that a move back is announced too
   */
  void startIfMoved(Member self, Path marker) throws IOException {
    if (gate.members().size() == 1) {
      return;
    }
    for (Member member : gate.members()) {
      String original = MemberAddresses.format(member);
      String current = addresses.of(member);
      if (!current.equals(original)) {
        LOG.info("Member {} joined at {} and is now at {}", member.name(), original, current);
        if (member.name().equals(self.name())) {
          Files.write(marker, new byte[0]);
          ChecksummedFile.force(marker.resolveSibling("."));
        }
      }
    }
    if (Files.exists(marker)) {
      WireMessage announcement = new WireMessage(Membership.peer(self).getRaftPeerProto());
      control.execute(() -> announce(announcement));
    }
  }

  private void announce(WireMessage announcement) {
    List<Member> members = gate.members();
    for (Map.Entry<String, WireLink> each : Map.copyOf(links).entrySet()) {
      if (MemberGate.find(members, each.getKey()) == null) {
        each.getValue().close();
        links.remove(each.getKey());
      }
    }
    for (Member member : members) {
      if (member.name().equals(endpoint.self())) {
        continue;
      }
      WireLink link = links.computeIfAbsent(member.name(), _ -> newLink(member));
      link.address(addresses.of(member));
      link.want();
      if (link.isWritable()) {
        link.tell(WireMessage.ADDRESS, announcement);
        link.flush();
      }
    }
    var _ = control.schedule(() -> announce(announcement), INTERVAL_MS, TimeUnit.MILLISECONDS);
  }

  private WireLink newLink(Member member) {
    WireLink link =
        new WireLink(
            control,
            endpoint.hello(Lane.CONTROL, member.name()),
            addresses.of(member),
            endpoint.tls(),
            WireLink.Watcher.NOBODY);
    link.quiet();
    return link;
  }
}
