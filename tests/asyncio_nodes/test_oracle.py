"""The simulated loop against asyncio's own, on the Python that runs the nodes."""

import json
import shutil
import subprocess
from pathlib import Path

from . import probes
from .conftest import PYTHON

REAL = """
import asyncio, json, probes

async def run(name):
    logged = []
    asyncio.get_running_loop().set_exception_handler(lambda loop, context: logged.append(context))
    return await probes.describe(name), bool(logged)

print(json.dumps({name: asyncio.run(run(name)) for name in probes.PROBES}))
"""

SIMULATED = """
    import probes
    class Program(Node):
        async def main(self): pass
        async def run(self, probe):
            self.seen = await probes.describe(probe)
"""


def simulate(nodes, name):
    nodes.restart()
    nodes.give(0, "run", probe=name)
    nodes.settle()
    while not nodes.seen(0):
        nodes.wait(nodes.last[0]["timer"])
        nodes.settle()
    return [nodes.seen(0), bool(nodes.warnings)]


def test_each_probe_has_the_result_of_asyncio(start):
    shutil.copy(probes.__file__, Path.cwd())
    real = json.loads(subprocess.run([PYTHON, "-c", REAL], capture_output=True, check=True).stdout)
    nodes = start(SIMULATED)
    assert [name for name, (result, _) in real.items() if result.startswith("fails")] == []
    assert {name: simulate(nodes, name) for name in probes.PROBES} == real
