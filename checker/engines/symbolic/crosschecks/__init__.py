"""Compare the encoding with the reference engine while a proof runs."""
