package io.engramdb.node.cli;

import io.engramdb.snapshot.time.Occurrence;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The choice for a time that a correction of the cluster's clocks has made unclear. */
@NullMarked
final class OccurrenceOption {
  @Option(
      names = "--occurrence",
      paramLabel = "first|last",
      converter = Converter.class,
      description =
          "which moment a time means if a correction of the clocks repeated or skipped it")
  Occurrence value = Occurrence.ONLY;

  static final class Converter implements ITypeConverter<Occurrence> {
    @Override
    public Occurrence convert(String text) {
      return switch (text) {
        case "first" -> Occurrence.FIRST;
        case "last" -> Occurrence.LAST;
        default -> throw new TypeConversionException("write first or last");
      };
    }
  }
}
