"""Static checks of a model, with their errors and warnings.

They reject unsupported Python, and declarations that have no effect, such as a misspelt override. They also check what
the reductions rely on: no step depends on a ghost field, and more messages can only enable a step that calls `heard`.
"""
