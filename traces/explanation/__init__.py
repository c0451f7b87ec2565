"""Explanations of a trace: causes, guards, operations and phases."""
