"""Encode the states and transitions of a whole system."""
