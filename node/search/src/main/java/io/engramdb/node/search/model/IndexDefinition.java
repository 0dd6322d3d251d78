package io.engramdb.node.search.model;

import io.engramdb.node.base.Bytes;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What FT.CREATE and FT.ALTER have declared.
 *
 * @param id chosen at random by FT.CREATE, to tell an index from an earlier one of the same name
 * @param prefixes never empty; the empty prefix matches every key
 * @param filter an expression that a document must satisfy
 * @param stopWords in lower case; null for the default list
 * @param synonyms only the query parser reads them, so they change without a rebuild
 */
public record IndexDefinition(
    String name,
    long id,
    KeyType keyType,
    List<Bytes> prefixes,
    @Nullable String filter,
    Language language,
    @Nullable String languageField,
    double score,
    @Nullable String scoreField,
    @Nullable List<String> stopWords,
    Set<Option> options,
    TextOptions text,
    Synonyms synonyms,
    List<Field> fields) {

  /** The type of the keys that are documents. */
  public enum KeyType {
    HASH,
    JSON
  }

  /** Only SKIPINITIALSCAN has an effect. The others are reported by FT.INFO. */
  public enum Option {
    SKIPINITIALSCAN,
    NOOFFSETS,
    NOHL,
    NOFIELDS,
    NOFREQS,
    MAXTEXTFIELDS
  }

  /** The definition as it was with so many fields, because FT.ALTER only appends them. */
  public IndexDefinition withFirstFields(int count) {
    return with(synonyms, fields.subList(0, count));
  }

  public IndexDefinition withFields(List<Field> all) {
    return with(synonyms, all);
  }

  public IndexDefinition withSynonyms(Synonyms all) {
    return synonyms.equals(all) ? this : with(all, fields);
  }

  /** All that decides the contents of an index. */
  public IndexDefinition withoutSynonyms() {
    return withSynonyms(Synonyms.NONE);
  }

  private IndexDefinition with(Synonyms newSynonyms, List<Field> newFields) {
    return new IndexDefinition(
        name,
        id,
        keyType,
        prefixes,
        filter,
        language,
        languageField,
        score,
        scoreField,
        stopWords,
        options,
        text,
        newSynonyms,
        newFields);
  }

  /** Names an option that needs extended search, if the definition has one. */
  public @Nullable String extendedOption() {
    for (Field field : fields) {
      if (field.type() instanceof FieldType.GeoShape) {
        return "GEOSHAPE";
      }
      if (field.isPhonetic()) {
        return "PHONETIC";
      }
    }
    if (!text.equals(TextOptions.DEFAULT)) {
      return text.hasDefaultPunctuation() ? "MINSTEMSIZE" : "PUNCTUATION";
    }
    if (language == Language.CHINESE) {
      return "LANGUAGE chinese";
    }
    return synonyms.isEmpty() ? null : "FT.SYNUPDATE";
  }

  /** Whether documents can be indexed as Chinese. */
  public boolean mayHaveChinese() {
    return language == Language.CHINESE || languageField != null;
  }

  /** Whether it differs from an earlier definition only by further fields. */
  public boolean isExtensionOf(IndexDefinition earlier) {
    return fields.size() > earlier.fields.size()
        && withFirstFields(earlier.fields.size()).equals(earlier);
  }

  /** Returns the field that queries know by this name. */
  public @Nullable Field field(String fieldName) {
    for (Field field : fields) {
      if (field.name().equals(fieldName)) {
        return field;
      }
    }
    return null;
  }
}
