"""Twins of the whole default check, with its real workers and limits."""
