"""Witnesses for the properties that declare none: the fields that must change, and the cases that must occur.

They are sought after a pass, first on a few walks in Python and in the samples of the cross-check. Few models need
more, so the engines and their compiled code do not know them.
"""
