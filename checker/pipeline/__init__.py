"""The checking pipeline: request, plan, phases, reviews, result.

Every entry point builds one of the `requests`. `planning` lists its phases, and chooses bounds, network mode and
storage; later phases and fallbacks may narrow that choice. Warnings about narrower searches and reproduction commands
are derived from the plan. With `--time`, each phase gets a share.

`execute.py` runs the phases by the code in `checks`, and each returns a `SearchResult`. `reviews` adds warnings and
doubts to it. `results` ranks the phases, and makes the `Result` that users get.
"""
