"""Real times for the steps of a trace with timers."""
