"""Models with a replicated log."""
