"""Lowering of model methods: expressions, statements and calls."""
