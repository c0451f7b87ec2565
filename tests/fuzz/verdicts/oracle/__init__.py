"""A naive model checker that imports nothing from quorate.

It runs the model's source against a stand-in for the language, enumerates and checks domains itself, always keeps the
history of sent messages, and takes retransmissions as steps.
"""
