"""Automatic bounds: the schedule of searches and walks for a model whose user gives none."""
