"""Encode the expressions, statements and properties of a model."""
