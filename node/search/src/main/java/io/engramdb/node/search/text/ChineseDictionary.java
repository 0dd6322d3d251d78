package io.engramdb.node.search.text;

import com.ibm.icu.text.BreakIterator;
import com.ibm.icu.util.ULocale;
import java.util.ArrayList;
import java.util.List;

/** The only class that refers to ICU, so that ICU is loaded with the first Chinese text. */
final class ChineseDictionary {
  /** Never used itself, because an iterator has state. */
  private static final BreakIterator PROTOTYPE = BreakIterator.getWordInstance(ULocale.CHINESE);

  static {
    // ICU reads its dictionary when it meets the first ideographs.
    var _ = wordEnds("中文词典");
  }

  private ChineseDictionary() {}

  /** Loads the dictionary, so that the first query need not do it on the shard thread. */
  static void load() {}

  /** Returns after how many code points each word ends. */
  static List<Integer> wordEnds(String text) {
    BreakIterator words = PROTOTYPE.clone();
    words.setText(text);
    List<Integer> ends = new ArrayList<>();
    for (int end = words.next(); end != BreakIterator.DONE; end = words.next()) {
      ends.add(text.codePointCount(0, end));
    }
    return ends;
  }
}
