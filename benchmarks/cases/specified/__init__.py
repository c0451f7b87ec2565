"""Protocols that are checked against a specification, and their equivalents without one."""
