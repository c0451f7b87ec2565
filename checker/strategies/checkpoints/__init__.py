"""Sharded searches, and the identity and upgrade of their checkpoints."""
