package io.engramdb.node.server;

import io.engramdb.node.base.Sha256;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.txlog.api.Seats;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.ratis.LogBootstrap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * With {@code log-bootstrap}, the members that held the configured seats when this disk started.
 */
@NullMarked
record SeatHolders(MemberSetting self, List<MemberSetting> members) {

  /** Returns the seats themselves while there is no log. */
  static SeatHolders read(Configuration configuration, MemberSetting ownSeat, Path logDirectory)
      throws ConfigException, IOException {
    check(configuration);
    if (TxLogConfig.isUnused(logDirectory)) {
      return new SeatHolders(ownSeat, configuration.members());
    }
    LogBootstrap.Identity identity =
        LogBootstrap.identity(logDirectory)
            .orElseThrow(
                () -> new ConfigException(logDirectory + " was not created with log-bootstrap"));
    if (!Seats.of(identity.self()).equals(ownSeat.name())) {
      throw new ConfigException(
          logDirectory + " belongs to member " + identity.self() + ", not " + ownSeat.name());
    }
    List<MemberSetting> members = new ArrayList<>();
    for (String name : identity.members()) {
      members.add(holder(configuration, name));
    }
    return new SeatHolders(holder(configuration, identity.self()), members);
  }

  private static void check(Configuration configuration) throws ConfigException {
    List<MemberSetting> seats = configuration.members();
    if (seats.size() < 2 || configuration.flag("log-create") || configuration.flag("log-join")) {
      throw new ConfigException(
          "log-bootstrap needs several shard-member lines, and excludes log-create and log-join");
    }
    if (seats.stream().anyMatch(seat -> seat.name().length() > Seats.MAX_LENGTH)) {
      throw new ConfigException(
          "with log-bootstrap a member's name has at most " + Seats.MAX_LENGTH + " characters");
    }
  }

  private static MemberSetting holder(Configuration configuration, String name)
      throws ConfigException {
    for (MemberSetting seat : configuration.members()) {
      if (seat.name().equals(Seats.of(name))) {
        return new MemberSetting(
            name,
            seat.zone(),
            seat.role(),
            seat.log(),
            seat.client(),
            Sha256.id(configuration.text("shard-id"), name));
      }
    }
    throw new ConfigException("log-bootstrap needs the shard-member line of " + Seats.of(name));
  }
}
