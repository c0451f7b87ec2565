"""Automatic bounds: the schedule of searches and walks for a model whose user gives none.

Every model gets the same searches and walks, from the rows in `table.py`. Deep bugs need many rounds, a long log or a
fifth voter, but rarely all at once, so most rows raise few bounds. Which values are the same protocol is a separate
question, for `ir/roles.py`, and each parameter that it fixes has a reason that the result prints. An analysis of rounds
or voters only narrows a column or adds runs, so a gap in it leaves no model with a shallow check. Walks find most bugs
sooner, and cover nothing. A `Focus` steers them towards changed code, unchecked design rules and processes that
disagree.

`budget.py` gives each run its allowance of work. A worker takes one run after another, so a run must leave nothing
behind that changes the next one's result or metered work. Walks beside a search in overtime start when a poll shows
enough of its work, but only its final count decides which of them run.
"""
