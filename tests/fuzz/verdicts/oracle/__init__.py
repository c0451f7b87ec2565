"""A naive model checker that imports nothing from quorate."""
