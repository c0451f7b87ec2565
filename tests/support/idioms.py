"""The model around a case of `frontend/idioms.txt`."""

from . import everyday

IMPORTS = """\
import collections, enum, itertools
from collections import Counter, deque
from itertools import combinations, pairwise, permutations
from operator import attrgetter, itemgetter
from typing import ClassVar, NewType
"""


def source_of(case):
    return everyday.source_of(case).replace("import copy\n", f"import copy\n{IMPORTS}")
