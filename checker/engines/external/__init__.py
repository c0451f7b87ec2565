"""The engine for external nodes: searches and walks over tables of the transitions that the real code has taken.

Only this engine merges states by `fields` and `hidden`, and it samples those merges. For speed, a method is memoised by
the fields that it reads, and walks are generators whose requests reach the node in batches.
"""
