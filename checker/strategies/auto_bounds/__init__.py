"""Automatic bounds: the plan of searches and walks for a model whose user gives none."""
