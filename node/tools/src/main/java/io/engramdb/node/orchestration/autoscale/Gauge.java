package io.engramdb.node.orchestration.autoscale;

/** The recent use of one resource by one shard. Times are in seconds. */
final class Gauge {

  /** How many scale-out delays ahead the growth of data is projected. */
  private static final int FORECAST_DELAYS = 5;

  /** A smaller fall from one sample to the next is noise. */
  private static final double NOTABLE_FALL = 0.001;

  private final Resource resource;
  private final ScalingPolicy policy;

  /** What the level is a share of. Only its ratio to that of other shards matters. */
  private double capacity = 1;

  /** May be too high, so it decides removals. NaN before the first sample. */
  private double level = Double.NaN;

  private double peak;

  /** May be too low, so it decides additions. */
  private double pressure;

  private double overSeconds;
  private boolean fillsSoon;
  private boolean falling;

  Gauge(Resource resource, ScalingPolicy policy) {
    this.resource = resource;
    this.policy = policy;
  }

  /**
   * Data that fall are no reason to act: a shard deletes the keys of moved slots in the background.
   * Data that would fill the shard soon are one before they reach the target, and in half the time.
   */
  void recordBytes(long usedBytes, long capacityBytes, double seconds) {
    capacity = (double) Math.max(1, capacityBytes);
    double next = (double) usedBytes / capacity;
    double growth = Double.isNaN(level) ? 0 : next - level;
    double forecast = next + growth / seconds * FORECAST_DELAYS * policy.scaleOutSeconds();
    falling = growth < -NOTABLE_FALL;
    fillsSoon = growth > NOTABLE_FALL && forecast >= 1 && next > resource.calm(policy);
    setLevel(next);
    pressure = next;
    if (fillsSoon) {
      count(2 * seconds);
    } else if (next <= resource.target(policy)) {
      overSeconds = 0;
    } else if (!falling) {
      count(seconds);
    }
  }

  /**
   * Time below the target cancels twice as much time above it. A sample whose bounds lie on both
   * sides of the target counts for neither.
   *
   * @param least the load that clients have caused for certain
   * @param most the whole load
   */
  void recordLoad(double least, double most, double seconds) {
    double weight = 1 - Math.exp(-2 * seconds / policy.scaleOutSeconds());
    setLevel(Double.isNaN(level) ? most : level + weight * (most - level));
    if (least > resource.target(policy)) {
      pressure = overSeconds == 0 ? least : pressure + weight * (least - pressure);
      count(seconds);
    } else if (most <= resource.target(policy)) {
      count(-2 * seconds);
    }
  }

  private void setLevel(double next) {
    level = next;
    peak = Math.max(peak, next);
  }

  private void count(double seconds) {
    overSeconds = Math.clamp(overSeconds + seconds, 0, policy.scaleOutSeconds());
  }

  boolean needsRelief() {
    return overSeconds >= policy.scaleOutSeconds() && !falling;
  }

  boolean fillsSoon() {
    return fillsSoon;
  }

  boolean isFalling() {
    return falling;
  }

  double capacity() {
    return capacity;
  }

  double level() {
    return Double.isNaN(level) ? 0 : level;
  }

  double pressure() {
    return pressure;
  }

  /** The highest of the present level and those sampled after {@link #resetPeak}. */
  double peak() {
    return Math.max(peak, level());
  }

  void resetPeak() {
    peak = 0;
  }
}
