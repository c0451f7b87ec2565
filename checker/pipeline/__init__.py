"""The checking pipeline: request, plan, execute.

`plan_searches` chooses bounds, network mode and storage; later phases and fallbacks may narrow that choice. Warnings
about narrower searches and reproduction commands are derived from the plan. With `--time`, `budget.py` gives each phase
a share. `real_time.py` repeats a check with exact time if its counterexample has no times. Real code has no IR, so
`external.py` runs its safety phases with bounds from annotations.
"""
