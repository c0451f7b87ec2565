"""Protocols with logs that were written before inference was tuned for logs. Measure with them, but do not tune."""
