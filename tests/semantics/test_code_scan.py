"""The scan for item assignments follows every way to name a helper."""

import subprocess
import sys

HELPER = """
from quorate.models.language import Map

def raised(flags: Map[bool, bool], key: bool) -> Map[bool, bool]:
    flags = flags.copy()
    flags[key] = True
    return flags
"""

MODEL = """
from quorate.checker import check
from quorate.models.language import *

class Node(Process):
    flags: Map[bool, bool] = durable(every(False))

    @action
    def hoist(self, key: bool) -> None:
        {step}

class Model(Protocol):
    nodes: Cluster[Node] = cluster(1)

    @invariant
    def one_at_most(self) -> bool:
        return not any(node.flags[False] and node.flags[True] for node in self.nodes)

assert check(Model(), engine="reference").violation.length == 2
"""


def test_helper_in_a_submodule_may_assign_an_item_of_a_map(tmp_path):
    (tmp_path / "helpers").mkdir()
    (tmp_path / "helpers/flags.py").write_text(HELPER)
    step = "self.flags = helpers.flags.raised(self.flags, key)"
    (tmp_path / "model.py").write_text("import helpers.flags" + MODEL.format(step=step))
    subprocess.run([sys.executable, "model.py"], cwd=tmp_path, check=True)


def test_model_may_have_the_name_of_a_standard_module(tmp_path):
    (tmp_path / "sched.py").write_text(MODEL.format(step="self.flags[key] = True"))
    subprocess.run([sys.executable, "-c", "import sched; sched.Model"], cwd=tmp_path, check=True)
