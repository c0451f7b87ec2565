"""Rewrite Python idioms as simpler Python, before it is translated."""
