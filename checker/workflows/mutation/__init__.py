"""Mutation analysis: break one line of a model at a time, and find the edits that no property catches."""
