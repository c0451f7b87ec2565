"""The bounds of a model: how they can change, and which values it supports."""
