"""Witnesses for the properties that declare none: the fields that must change, and the cases that must occur."""
