"""The checking pipeline: request, plan, phases, reviews, result.

`plan_searches` chooses bounds, network mode and storage; later phases and fallbacks may narrow that choice. Warnings
about narrower searches and reproduction commands are derived from the plan. With `--time`, `planning/budget.py` gives each phase
a share. Real code has no IR, so `checks/external.py` runs its safety phases with bounds from annotations.

Searches and phases return a `SearchResult`. `reviews` adds warnings and doubts to it, and `results` ranks the phases
and makes the `Result` that users get.
"""
