"""Automatic bounds: the schedule of searches and walks for a model whose user gives none.

A default check has this timeline. The two columns run in parallel, and the first violation ends both. Budgets are in
nominal seconds, which are counted work (`runtime/meter.py`).

    searches (50)                                       walks (45)

    1. The declared bounds (`initial`), on the          1. Short walks at wider bounds (`table`).
       first level of the network that can decide
       them. If they need more than 20, they get        2. Long walks, steered towards rare states
       the `extended_budget` of 400, and                   (`long_walks`).
       `paced_walks` go on beside them.
    2. `higher_bounds`, once those have finished:
       each bound one step higher (`nearest`), the
       rows of the `table`, several bounds at once
       (`combinations`), and then whatever is
       still cheap (`raising`).

    3. Further runs get what is left of 120. A model in which the searches gave up early gets searches and walks at
       `lean` bounds. Beside them, walks pursue what is still open, such as changed code that no run reached.
    4. A `costly` model takes the rows of walks that have waited, in full as far as the budget lasts.
    5. With `--time`, bounds rise until the time is over.
    6. `conclusion` turns the log of all runs into the result.

If the declared bounds are too large, the lean bounds come before the extended budget, and are the answer until then.

For a protocol with a `Fifo`, the unbounded network covers more, but may cost more or have spurious counterexamples. A
search there is an *unbounded attempt*. Step 2 then runs twice: as attempts, with 30 of their own, and on the protocol's
`own_network` for what they left. `driver` has the code of this timeline.

Every model gets the same rows. Each has a *bound template*, such as "three voters, four rounds, one item", which
`templates` turns into the model's parameters. Deep bugs need many rounds, a long log or a fifth voter, but rarely all
at once, so most rows raise few bounds. Which values are the same protocol is a separate question, for `parameters`,
and each parameter that it fixes has a reason that the result prints. An analysis of rounds or voters only narrows a
column or adds runs, so a gap in it leaves no model with a shallow check. Walks find most bugs sooner, and cover
nothing. A `Focus` steers them towards changed code, unchecked design rules and processes that disagree.

`budget` gives each run its allowance of work. A worker takes one run after another, so a run must leave nothing behind
that changes the next one's result or metered work. Paced walks start when a poll shows enough work of their search,
but only its final count decides which of them run.
"""
