"""Search strategies built on the engines.

`scheduler.py` runs all searches and walks. A schedule (`schedules.py`) is a generator that asks for them and receives
their outcomes. Only the scheduler knows workers, retries and time. Its log has the order of the schedule, so load
changes no coverage. The initial searches of later phases are previews: they follow that of the safety phase, and a
violation in one ends that phase. The rest of recovery runs on idle workers.
"""
