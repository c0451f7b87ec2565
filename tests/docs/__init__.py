"""Tests of the manual: its examples run, its tables are current, and its links resolve."""
