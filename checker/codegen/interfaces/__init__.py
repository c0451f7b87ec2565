"""The interfaces between a model's generated code and the searches.

`packed_steps` serves the breadth-first search, walks, cycles and shards. Each of the others extends it for the search
that it is named after.
"""
