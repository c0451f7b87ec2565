"""The generator of small protocols."""
