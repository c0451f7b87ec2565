"""Diagnose state explosion, and report the literal bounds that limit a search."""
