"""Checks of external nodes: their bounds, the searches and walks behind a verdict, and replay."""
