package io.engramdb.node.search;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.fanout.v1.PartRequest.Kind;
import io.engramdb.node.search.model.SearchErrors;

/**
 * {@code FT.CURSOR READ index id [COUNT n]} or {@code FT.CURSOR DEL index id}.
 *
 * @param count 0 keeps the cursor's page size
 */
record CursorRequest(Request request, long id, long count) {
  private static final int ID = 3;

  static CursorRequest parse(Request request) {
    Args args = request.args();
    long id = args.longAt(ID, SearchErrors.of("Bad cursor ID"));
    if (args.count() == ID + 1) {
      return new CursorRequest(request, id, 0);
    }
    if (args.count() != ID + 3 || !args.is(ID + 1, "COUNT")) {
      throw new CommandError("Unknown", "argument `" + args.briefToZero(ID + 1) + "`");
    }
    long count = args.longOr(ID + 2, -1);
    if (count < 0) {
      throw new CommandError("Bad", "value for COUNT: `" + args.briefToZero(ID + 2) + "`");
    }
    return new CursorRequest(request, id, count);
  }

  boolean reads() {
    return request.kind() == Kind.READ_CURSOR;
  }
}
