"""The bundled models and mutants by name, at parameters that suit the reference engine."""

from quorate.checker.loading.bundled import everything, mutants

SMALLER = {
    "paxos": {"ballots": 1},
    "raft": {"messages": 1},
    "raft.etcd": {"servers": 2, "terms": 1, "messages": 2},
    "refinements.paxos": {"ballots": 1},
    "refinements.raft": {"messages": 1},
}

MODELS = {bundled.name: bundled for bundled in everything(refinements=True)}
BUGS = {bundled.name: bundled for bundled in mutants()}


def model(name):
    bundled = MODELS[name] if name in MODELS else BUGS[name]
    return bundled.model(**{**bundled.parameters, **SMALLER.get(name, {})})
