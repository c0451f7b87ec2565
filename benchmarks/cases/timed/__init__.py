"""Small protocols with timers, and their published bugs."""
