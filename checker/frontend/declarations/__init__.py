"""The declarations of a model: its classes, fields, types and constants, and the names that refer to them."""
