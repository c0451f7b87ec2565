"""One-line slips in the specifications in `published`. `benchmarks.global_bugs` explains the text files."""
