"""Models with code that a proof can only leave out."""
