"""Mutation analysis: break one line of a model at a time, and find the edits that no property catches.

An edit exists only in a worker, which rewrites one function of the loaded model and runs an ordinary check. The same
code therefore serves files, bundled protocols and classes from a script, and the states of both versions compare as
they are.
"""
