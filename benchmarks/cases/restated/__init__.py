"""Deep bugs of `benchmarks.margins`, restated without processes. `benchmarks.global_bugs` explains the text files."""
