"""The JSON Schema of each output of `--format json`. They allow further keys, since a release may add some."""
