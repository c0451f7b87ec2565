"""Alias analysis: code that could observe two names for one list, set or dict is redirected or rejected."""
