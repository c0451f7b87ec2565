"""One bug for each specification in `published`. `benchmarks.global_bugs` explains the text files."""
