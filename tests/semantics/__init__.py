"""Tests of quorate.checker.semantics."""
