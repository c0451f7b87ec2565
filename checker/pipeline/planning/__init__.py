"""The decisions before a search: the phases of a request, their bounds and budgets, and their commands."""
