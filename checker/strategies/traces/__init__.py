"""Searches that start from a trace or produce one: replay, shrinking, migration and test generation."""
