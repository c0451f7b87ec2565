"""Likely causes of state explosion, for a search that a limit ended."""
