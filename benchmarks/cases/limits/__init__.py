"""Bugs that show only beyond a limit or at another size, which the model does not declare. Each has a twin."""
