"""A fuzzer that compares whole verdicts with a naive search. See ../README.md."""
