"""The code that runs one phase of a check, or repeats the phases with other bounds."""
