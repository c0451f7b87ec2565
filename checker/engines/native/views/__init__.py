"""Random walks that are steered by *views*, on the machine code of the exhaustive search.

A view is a few random fields, such as `term`, `votes` and the messages of class `Vote`. Its *value* in a state is what
each actor has in those fields, whatever the order of the actors. Each view keeps the shortest run to each of its
values, and the views take turns to continue a rare one. A small view therefore gets as many walks as a large one, whose
values would crowd it out of a common archive (compare type-based exploration: Xie, Müller, Holte and Imai, 2014).
A view that has run out of new values gains a field.

A walk computes all successors, and names each step by what it changes. A step draws a priority when it becomes enabled,
and the highest runs. So an unlucky message waits for a whole round, and needs no rule that holds it back.

`tables` describes a model's fields to the `kernels`, which are the same for every model. Nothing here decides a
verdict: the reference engine replays each finding, and no pass rests on a walk.
"""
