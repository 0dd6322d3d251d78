package io.engramdb.txlog.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.epoll.EpollChannelOption;

/**
 * Makes the kernel close connections to an unreachable host within seconds. With the defaults of
 * Linux an idle one stays open for two hours, and a busy one backs off until it retransmits every
 * two minutes, which prolongs a partition by as much. Without epoll the defaults stay.
 */
final class TcpTimeouts {
  private static final int IDLE_SECONDS = 5;
  private static final int PROBE_INTERVAL_SECONDS = 1;
  private static final int PROBES = 10;

  /** The next election needs this lane, and its requests are repeated anyway. */
  private static final int CONTROL_UNACKNOWLEDGED_MS = 2_000;

  /** Longer, because the limit also applies while the receiver applies backpressure. */
  private static final int UNACKNOWLEDGED_MS = 30_000;

  private TcpTimeouts() {}

  static void probeWhenIdle(Channel channel) {
    ChannelConfig config = channel.config();
    config.setOption(EpollChannelOption.TCP_KEEPIDLE, IDLE_SECONDS);
    config.setOption(EpollChannelOption.TCP_KEEPINTVL, PROBE_INTERVAL_SECONDS);
    config.setOption(EpollChannelOption.TCP_KEEPCNT, PROBES);
  }

  static void limitRetransmission(Channel channel, Lane lane) {
    int limitMs = lane == Lane.CONTROL ? CONTROL_UNACKNOWLEDGED_MS : UNACKNOWLEDGED_MS;
    channel.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, limitMs);
  }
}
