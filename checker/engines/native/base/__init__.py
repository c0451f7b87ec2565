"""What the searches share: memory, threads, the fingerprint table, the linker and the cross-checks."""
