"""The trace format: its files, and the JSON encoding of states, steps and values."""
