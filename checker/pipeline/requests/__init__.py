"""The request for a check, and the declarations of its options."""
