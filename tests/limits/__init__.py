"""Limits of the design, and bounds of the search."""
