package io.engramdb.node.bloom;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;

/** {@code BF.DEBUG key}: the number of items, and a line for each filter of the chain. */
final class BloomDebug {
  private static final MathContext SIX_DIGITS = new MathContext(6, RoundingMode.HALF_EVEN);

  private BloomDebug() {}

  static void debug(ExecutionContext context, Args args, ReplyWriter reply) {
    BloomValue value = BloomCommands.KEYS.require(context, args, 1);
    reply.array(1 + value.filters().size());
    reply.bulk("size:" + value.items());
    for (Filter filter : value.filters()) {
      Shape shape = filter.shape;
      reply.bulk(
          "bytes:%s bits:%s hashes:%s hashwidth:%s capacity:%s size:%s ratio:%s"
              .formatted(
                  shape.bytes(),
                  shape.bits(),
                  shape.hashes(),
                  value.scheme.hashBits(),
                  shape.capacity(),
                  filter.items,
                  general(shape.error())));
    }
  }

  /** As C's {@code %g}, for a rate. */
  private static String general(double rate) {
    BigDecimal rounded = new BigDecimal(rate, SIX_DIGITS).stripTrailingZeros();
    int places = rounded.scale() - rounded.precision() + 1;
    return places <= 4
        ? rounded.toPlainString()
        : String.format(Locale.ROOT, "%se-%02d", rounded.movePointRight(places), places);
  }
}
