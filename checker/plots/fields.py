"""Selection and formatting of state fields for graph labels."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from typing import Any, NamedTuple

from ...models.language import ModelError
from ...models.language.errors import suggest_names
from ...traces.display.encoded_values import format_encoded, format_envelope
from ..semantics.timers.timing import declared_only


class StateField(NamedTuple):
    """A field of a process or, if `owner` is empty, of the protocol, network or faults."""

    owner: str
    name: str

    @property
    def names(self) -> set[str]:
        """The accepted spellings: `role`, `servers.role` and `servers[0].role`."""
        owners = {self.owner, cluster_of(self.owner)} if self.owner else set()
        return {self.name, *(f"{owner}.{self.name}" for owner in owners)}


TIMES = "\N{MULTIPLICATION SIGN}"

Values = Mapping[StateField, Any]

ValuesByOwner = list[tuple[str, dict[str, Any]]]
"""Field values grouped by process. The empty owner is the protocol."""


def cluster_of(process: str) -> str:
    """Return a process's cluster: `servers` for `servers[0]`."""
    return process.partition("[")[0]


def flatten_state(state: Mapping[str, Any]) -> dict[StateField, Any]:
    """Return the values of an encoded state by field."""
    flat = {StateField("", name): value for name, value in declared_only(state["shared"]).items()}
    for owner, fields in state["processes"].items():
        flat |= {StateField(owner, name): value for name, value in declared_only(fields).items()}
    flat[StateField("", "network")] = [format_envelope(message) for message in state["network"]["messages"]]
    for fault in state["faults"]:
        flat |= {StateField("", f"{fault['kind']} {name}"): value for name, value in fault.items() if name != "kind"}
    return flat


def select_fields(known: Collection[StateField], names: Sequence[str], model: str) -> list[StateField]:
    """Return the fields that match `names`. Raises: `ModelError` for an unknown name."""
    for name in names:
        if not any(name in field.names for field in known):
            advice = suggest_names(name, list(dict.fromkeys(field.name for field in known)))
            raise ModelError("unknown-field", f"{model} has no field {name}", instead=advice)
    return [field for field in known if field.names & set(names)]


def group_by_owner(values: Values) -> ValuesByOwner:
    """Group values by the protocol and by each process."""
    groups: dict[str, dict[str, Any]] = {}
    for field, value in values.items():
        groups.setdefault(field.owner, {})[field.name] = value
    return list(groups.items())


def count_by_value(values: Values) -> ValuesByOwner:
    """Count the processes that have each combination of values, ignoring their identities."""
    owned = group_by_owner(values)
    counts = Counter((cluster_of(owner), json.dumps(fields)) for owner, fields in owned if owner)
    several = len({cluster for cluster, _ in counts}) > 1
    own = (fields for owner, fields in owned if not owner)
    by_owner: ValuesByOwner = [("", {name: _tally(value) for name, value in fields.items()}) for fields in own]
    for (cluster, fields), times in sorted(counts.items()):
        by_owner.append((f"{times} {TIMES}{f' {cluster}' if several else ''}", json.loads(fields)))
    return by_owner


def _tally(value: Any) -> Any:
    """Count a map's values, since some protocols keep per-process fields in a shared map."""
    if not isinstance(value, dict):
        return value
    counts = Counter(map(format_encoded, value.values()))
    return ", ".join(f"{times} {TIMES} {text}" for text, times in sorted(counts.items()))


def format_label_lines(owned: ValuesByOwner, *, has_names: bool) -> list[str]:
    """Format values as `servers[0] role LEADER`. Without `has_names`, a process's only field is not named."""
    lines = []
    for owner, fields in owned:
        named = [f"{name} {format_encoded(value)}" for name, value in fields.items()]
        bare = len(fields) == 1 and not has_names
        if owner:
            shown = map(format_encoded, fields.values()) if bare else named
            lines.append(f"{owner} {', '.join(shown)}")
        else:
            lines += named
    return lines
