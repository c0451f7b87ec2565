"""A model's names never replace those that ITF export adds, or the other way round."""

import json

from quorate.checker import check
from quorate.models.language import Cluster, Crash, Process, Protocol, action, cluster, durable, invariant, shared
from quorate.traces import EXPORTERS


class Switch(Process):
    on: bool = durable(False)

    @action
    def turn(self, process: bool, process_: bool, message: bool) -> None:
        self.on = process and message and not process_


class Panel(Protocol):
    switches: Cluster[Switch] = cluster(1)
    down: bool = shared(True)
    faults = (Crash(times=1),)

    @invariant
    def is_off(self) -> bool:
        return not any(each.on for each in self.switches)


def test_clashing_names_get_underscores():
    state = json.loads(EXPORTERS["itf"](check(Panel(), engine="reference", exactly=True).violation.found))["states"][1]
    picks = {name: pick["value"].get("v") for name, pick in state["mbt::nondetPicks"].items()}
    assert picks == {"process": "switches[0]", "message": None, "process__": True, "process_": False, "message_": True}
    assert (state["down"], state["down_"]) == ({"#set": []}, True)
