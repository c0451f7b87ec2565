"""The `quorate ci` workflow: read a repository's configuration and run its checks.

Each entry has its own imported modules, since two folders may each contain a `messages.py`. The templates pass input to
the shell in variables.
"""
