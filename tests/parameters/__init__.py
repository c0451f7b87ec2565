"""Tests of quorate.checker.parameters."""
