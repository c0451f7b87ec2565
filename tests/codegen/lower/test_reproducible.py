"""Generated code does not depend on the order of Python's sets. Otherwise each process would miss the cache."""

import os
import subprocess
import sys

from .harness import HEAD

MODEL = """
Small = Annotated[int, Range(0, 3)]


def rotated(first: int, second: int, third: int, fourth: int) -> int:
    if first < second:
        first, second, third, fourth = second, third, fourth, first
    return (first + 2 * second + third * fourth) % 4


class Rotation(Protocol):
    value: Small = shared(0)

    @action
    def rotate(self, first: Small, second: Small) -> None:
        self.value = rotated(first, second, self.value, first + 1)
"""


def test_kernels_are_equal_under_every_hash_seed(tmp_path):
    (tmp_path / "rotation.py").write_text(HEAD + MODEL)
    start = "from quorate.checker.__main__ import main; main()"
    command = [sys.executable, "-c", start, "ir", "rotation.py", "--stage", "kernels"]
    seeds = ({"PYTHONHASHSEED": str(seed)} for seed in range(3))
    assert len({subprocess.check_output(command, cwd=tmp_path, env=os.environ | seed) for seed in seeds}) == 1
