"""Steps that filter, count and search collections of any size."""
