"""Translation of timers: their calls, their rules, their durations and their generated code."""
