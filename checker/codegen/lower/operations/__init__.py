"""Generic operations on lowered values: access, comparison, iteration and coercion."""
