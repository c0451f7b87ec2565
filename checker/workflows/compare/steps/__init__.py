"""Find the steps that no longer do what they did. A step counts as changed unless there is a proof that it is not.

`edits` pairs the steps of both versions, and keeps those whose code differs. The solver compares each of them in
`implication.step_proofs`. `changes` turns its answers into entries, for which `examples` finds a reachable state.
"""
