"""The meaning of a model's parameters, from its declarations and their uses in the IR.

`describe_parameters` returns one record for each parameter. It answers two separate questions:

- May a check raise the parameter, or would that give another protocol? This is its *role*, which `roles.py` decides
  with `thresholds.py`, `positions.py` and `durations.py`.
- Is a step beyond it a bug, or only the end of the search? This is its *kind*, which `kinds.py` decides with `reads.py`
  and `budgets.py`.

The other files answer questions about a search or a failure: what a parameter limits (`uses.py`, `subjects.py`,
`rounds.py`, `literal_bounds.py`), whether code relies on it (`flow.py`, `size_failures.py`), and whether a state or a
layout depends on it (`stored_bounds.py`, `bound_rules.py`). `sources.py` follows a number to what it is computed from.

Teach these analyses no further spellings. If one is unsure, the check gives no pass, and names the declaration that
settles it: `design_limit`, `search_bound` or `@fits`.
"""

from .durations import TimeRole
from .kinds import ParameterKind
from .roles import ParameterRole
from .table import ParameterFacts, ParameterTable, describe_parameters
