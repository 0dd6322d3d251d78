"""The benchmark suite; the command is ../run, the words are in docs/reference/benchmarks.md."""
