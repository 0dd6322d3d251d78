package io.engramdb.node.cli;

import io.engramdb.node.orchestration.local.HeapSize;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads {@code --flash-size} as bytes: 0, or a size in the notation of {@code --heap}. */
final class FlashSizeConverter implements ITypeConverter<Long> {
  @Override
  public Long convert(String text) {
    try {
      return text.equals("0") ? 0 : HeapSize.bytes(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }
}
