"""Timers, lowered to ghost fields, actions, a history method and an assumption."""
