"""Models with timers, against an integer clock and against a solver for real numbers."""
