"""Whole protocols with one known bug each, written without design rules. Unlike `held_out`, they may be tuned on."""
