package io.engramdb.node.search.text;

import static io.engramdb.node.search.text.TextFixture.fuzzy;
import static io.engramdb.node.search.text.TextFixture.pattern;
import static io.engramdb.node.search.text.TextFixture.phrase;
import static io.engramdb.node.search.text.TextFixture.word;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import io.engramdb.node.search.text.Highlighter.Summary;
import io.engramdb.node.search.text.Highlighter.Tags;
import java.util.List;
import org.junit.jupiter.api.Test;

class HighlighterTest {
  private final TextFixture texts = new TextFixture("SCHEMA t TEXT u TEXT");

  private static Query any(Query... children) {
    return new Query.Or(List.of(children));
  }

  private static Summary summary(int fragments, int words) {
    return new Summary(fragments, words, Bytes.utf8("|"));
  }

  @Test
  void marksEveryKindOfMatchInItsOriginalSpelling() {
    Query query =
        any(
            word("run"),
            word("the"),
            phrase("of", "a-b"),
            pattern(Query.Pattern.Kind.PREFIX, "éc"),
            fuzzy("cut", 1),
            new Query.Not(word("dog")),
            new Query.Word(List.of(texts.definition.field("u")), Bytes.utf8("dog"), false));
    assertEquals(
        "The  <b>Running</b> dog, <b>A\\-b</b> of\n<b>École</b> (<b>cat</b>)",
        texts.highlight(query, "The  Running dog, A\\-b of\nÉcole (cat)", Tags.DEFAULT, null));
  }

  @Test
  void keepsTheFragmentsWithMostQueryWordsInTheirOrder() {
    String filler = " one two three four five six seven eight nine ";
    String text = "red" + filler + "blue" + filler + "blue \n red" + filler;
    Query query = any(word("red"), word("blue"));
    assertEquals("nine blue red one|", texts.highlight(query, text, null, summary(1, 3)));
    assertEquals(
        "<b>red</b>|<b>blue</b> <b>red</b>|",
        texts.highlight(query, text, Tags.DEFAULT, summary(2, 0)));
  }

  @Test
  void cutsContextWhereRediSearchDoes() {
    assertEquals(
        "<b>Henry</b> ... ",
        texts.highlight(word("henry"), "Henry IV", Tags.DEFAULT, Summary.DEFAULT));
    assertEquals("word... ", texts.highlight(word("word"), "word", null, Summary.DEFAULT));
    assertEquals(
        "two three four|",
        texts.highlight(
            word("three"),
            "one two three four five",
            null,
            summary(Integer.MAX_VALUE, Integer.MAX_VALUE)));
  }

  @Test
  void summarizesTextWithoutMatchesByItsBeginning() {
    Query query = word("absent");
    assertEquals("one two", texts.highlight(query, "one two", null, Summary.DEFAULT));
    assertEquals("one two", texts.highlight(query, "one two seventeen", null, summary(1, 1)));
    assertEquals("xééééé", texts.highlight(query, "x" + "é".repeat(20), null, summary(1, 1)));
    assertEquals("", texts.highlight(query, "", Tags.DEFAULT, summary(0, 0)));
  }

  @Test
  void refusesAResultBeyondTheBudget() {
    QueryMemory memory = new QueryMemory(1 << 20);
    Highlighter highlighter =
        new Highlighter(texts.definition, word("x"), Language.ENGLISH, new QueryBudget(memory, 0));
    Field field = texts.definition.field("t");
    Bytes text = Bytes.utf8("x ".repeat(1000));
    highlighter.apply(field, text, Tags.DEFAULT, null);
    assertTrue(memory.usedBytes() < 1000);
    Tags huge = new Tags(Bytes.wrap(new byte[10_000]), Bytes.EMPTY);
    assertThrows(CommandError.class, () -> highlighter.apply(field, text, huge, null));
  }
}
