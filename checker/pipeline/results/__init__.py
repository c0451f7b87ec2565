"""The ranking of the phases of a check, and the `Result` that users get."""
