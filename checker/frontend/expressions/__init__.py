"""Translate Python expressions to the IR."""
