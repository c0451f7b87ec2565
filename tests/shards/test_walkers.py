"""The workers that walk on a cluster share their machine's memory, and a dead one is reported and replaced."""

import math
import pickle
from itertools import count, islice
from types import SimpleNamespace

import pytest

from ..tools import require_package


def describe(job, ends, memory):
    return job, memory


@pytest.fixture
def run_jobs(monkeypatch):
    """Return a function that runs jobs on two cores of a mock of Ray. The worker dies on each job in `fatal`."""
    require_package("ray")
    from quorate.checker.engines.distributed.cluster import nodes, workers

    def run(fatal):
        def start(neighbours):
            actor = workers._JobActor(neighbours)
            return SimpleNamespace(do=SimpleNamespace(remote=actor.do))

        def get(answer):
            if pickle.loads(answer)[0] in fatal:
                raise workers.RayError
            return answer

        mock = SimpleNamespace(
            remote=lambda cls: SimpleNamespace(options=lambda **_: SimpleNamespace(remote=start)),
            put=lambda value: value,
            wait=lambda answers, **_: (answers, []),
            get=get,
        )
        monkeypatch.setattr(workers, "ray", mock)
        monkeypatch.setattr(workers, "available_memory", lambda: 1000)
        monkeypatch.setattr(workers, "usable_nodes", lambda: [nodes.ClusterNode("ab" * 28, "host", 2)])
        return list(islice(workers.map_on_cluster(describe, count(), math.inf), 20))

    return run


def test_dead_workers_are_reported_and_replaced(run_jobs):
    answers = run_jobs(fatal={0, 1})
    assert answers == [(0, None), (1, None), *((job, (job, 500)) for job in range(2, 20))]


def test_a_core_whose_workers_keep_dying_is_given_up(run_jobs):
    assert run_jobs(fatal=range(100)) == [(job, None) for job in range(8)]
