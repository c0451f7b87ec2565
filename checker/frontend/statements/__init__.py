"""Translate Python statements and functions to the IR."""
