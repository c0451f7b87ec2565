"""Trace validation: check the logs of a real system against a model.

There are two passes. The first matches each process's events separately and can only reject. The second looks for one
execution of the whole model; only that accepts.

The second pass revises its recent choices when a later line contradicts them. Old steps and messages leave the memory.
Undelivered messages stay, and so do those that a property reads through `sent`.
"""

from .coverage import Coverage
from .events import BacksUp, Begins, Crashes, Looks, Observation, Receives, Saves, Sent, Size, Takes
from .readers import Reader, reader_in
from .refusal import Refusal
from .validation import Followed, Verdict, follow

__all__ = [
    "BacksUp",
    "Begins",
    "Coverage",
    "Crashes",
    "Followed",
    "Looks",
    "Observation",
    "Reader",
    "Receives",
    "Refusal",
    "Saves",
    "Sent",
    "Size",
    "Takes",
    "Verdict",
    "follow",
    "reader_in",
]
