"""The update of a recording for a model that has been rewritten.

A saved trace is usually of a bug that is now fixed, so the model cannot run it to the end. Its later steps must still
be right when the bug comes back. So each step is tried in its *recorded* state: where the model does something else
than was recorded, the run is put back on the recorded track, as if the bug were still there.

`translation` gives the recorded values today's names, `new_steps` finds the steps that have a recorded step's effects,
`forcing` restores the recorded state, and `following` joins them. `alignment` checks the result without a model.
"""
