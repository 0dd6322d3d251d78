package io.engramdb.node.json;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** RFC 7396. */
final class MergePatch {
  /** A member of the patch with its splice and item. */
  private static final int MEMBER_BYTES = 160;

  private MergePatch() {}

  static Json apply(Json target, Json patch, Budget budget) {
    if (!patch.isObject()) {
      return patch;
    }
    Json object = target.isObject() ? target : JsonText.EMPTY_OBJECT;
    if (object instanceof JsonText text && patch instanceof LargeContainer && text.length() > 2) {
      // Avoids a scan of the whole object for each member of a large patch.
      object = LargeContainer.ofOneRun(text, budget);
    }
    Children members = new Children(object, budget);
    List<Splice> splices = new ArrayList<>();
    List<Item> added = new ArrayList<>();
    for (Children changes = new Children(patch, budget); changes.next(); ) {
      budget.reserve(MEMBER_BYTES);
      Json change = changes.value();
      boolean removes = change.head() == JsonText.NULL.head();
      if (members.find(changes.name())) {
        Node member = members.node(null);
        splices.add(Splice.of(member, removes ? null : apply(member.value, change, budget)));
      } else if (!removes) {
        added.add(new Item(changes.name(), apply(JsonText.NULL, change, budget)));
      }
    }
    splices.sort(Comparator.comparingInt(Splice::slot));
    if (!added.isEmpty()) {
      splices.add(Splice.appending(added));
    }
    return splices.isEmpty() && target.isObject()
        ? target
        : Splice.applyAll(object, splices, budget);
  }
}
