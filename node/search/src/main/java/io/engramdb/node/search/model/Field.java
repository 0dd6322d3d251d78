package io.engramdb.node.search.model;

import java.util.Set;

/**
 * A field of a schema.
 *
 * @param number its position in {@link IndexDefinition#fields}
 * @param identifier the name of a hash field, or a JSON path
 * @param name what queries call it: the name after AS, or else the identifier
 */
public record Field(int number, String identifier, String name, FieldType type, Set<Flag> flags) {

  /** The options without a value that several types accept. */
  public enum Flag {
    SORTABLE,
    UNF,
    NOINDEX,
    WITHSUFFIXTRIE,
    INDEXEMPTY,
    INDEXMISSING
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  public boolean isPhonetic() {
    return type instanceof FieldType.Text text && text.phonetic();
  }
}
