"""Shared parts of the searches: memory, threads, the fingerprint table, the linker and the cross-checks."""
