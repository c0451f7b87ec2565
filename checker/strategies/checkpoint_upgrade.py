"""Translation of the identity in a `quorate.checkpoint/1` manifest.

That format identifies a model by a hash of its printed IR, which has private names but omits the definitions of
records, enums and symbols. A second hash covered those together with the generated kernels, and cannot be reproduced.
So equal text proves equal meaning only for the bundled protocols. The states of any other model are verified.
"""

from __future__ import annotations

import hashlib
import os
import re
import sys
from collections.abc import Mapping
from importlib import import_module

from ...models.language import Protocol
from ...models.language.aliases import is_bundled
from ..frontend import compile_model
from ..ir import Program
from ..ir.callgraph import reachable_functions
from ..ir.digest import semantic_digest
from ..ir.printer import show
from .checkpoint_equivalents import as_released
from .checkpoint_identity import ENCODING_VERSION

TRUST_VARIABLE = "QUORATE_TRUST_CHECKPOINT"
MIGRATION_WARNING = (
    "the checkpoint has format 1, which does not identify this model exactly, so its levels are computed again once;"
    f" if the model is unchanged, {TRUST_VARIABLE}=1 skips that where possible"
)

_ADDED_PROPERTIES = frozenset({"votes_safe", "appends_come_from_the_leader", "indices_stay_in_the_log"})
"""Added to bundled protocols since format 1. Each is a lemma or follows from a property that was checked then."""

_ADDED_WITNESSES = frozenset({"_some_manager_committed", "_some_site_committed"})

_RELEASED_REASONS = {"the result may depend on their order": "the result depends on their order"}

_RELEASED_NAMES = {
    "_acknowledgement_in_flight": "_somebody_acknowledges",
    "_command_executed": "_somebody_executed",
    "_commit_index_advanced": "_somebody_committed",
    "_configuration_exists": "_something_appointed",
    "_decision_learned": "_somebody_knows",
    "_fast_ballot_has_successor": "_something_fast_to_recover",
    "_is_at_least_as_recent": "_is_since",
    "_later_ballot_exists": "_something_to_recover",
    "_leader_exists": "_somebody_leads",
    "_leader_has_configuration": "_leader_has_appointed",
    "_leader_was_elected": "_somebody_led",
    "_lease_is_held": "_somebody_has_a_lease",
    "_log_entry_exists": "_somebody_has_entries",
    "_log_recency": "_standing",
    "_majorities_intersect": "_share",
    "_match_index_advanced": "_somebody_matches",
    "_normal_operation_suspended": "_somebody_left_an_epoch",
    "_read_follows_commit": "_some_read_is_due",
    "_read_index_assigned": "_some_read_is_noted",
    "_transaction_delivered": "_somebody_delivered",
    "_two_normal_logs_exist": "_two_operate",
    "_vote_exists": "_somebody_voted",
}
"""The names that private functions of the bundled code had in format 1."""

_MERGE = re.compile(
    r"  kept: int = min\(offset for \(offset, entry\) in enumerate\(m\.entries, 0\) if \(not (\S+?)\(self, .*\n"
    r"  if \(kept < len\(m\.entries\)\)\n"
    r"    do (\S+?)\(self, \(m\.previous \+ kept\), m\.entries\[kept:\]\)"
)
_RELEASED_MERGE = (
    r"  if (not all(\1(self, index, entry) for (index, entry) in enumerate(m.entries, (m.previous + 1))))\n"
    r"    do \2(self, m.previous, m.entries)"
)
# Raft's `votes_given` now skips followers, whose votes no step counts.
_TALLY = "server.id) for server in self.servers if (not (server.role == Role.FOLLOWER)) for voter in server.votes}"
_RELEASED_TALLY = "server.id) for server in self.servers for voter in server.votes}"
_LEASE = "leases_end_first"


def upgrade_identity(
    program: Program, current: Mapping[str, str], old: Mapping[str, str]
) -> tuple[dict[str, str], bool]:
    """Return a format 1 identity in today's terms, and whether its states can be used without verification."""
    identity = _translate(old)
    checked = current["properties"].split(", ")
    if identity["properties"] == ", ".join(name for name in checked if name not in _ADDED_PROPERTIES):
        # Only `proposals_safe` vouches for `votes_safe` in the stored states.
        identity["properties"] = current["properties"] if "proposals_safe" in checked else identity["properties"]
    name, _, stored = identity["model"].removesuffix(")").partition(" (digest ")
    same_text = stored == text_digest(program)
    has_lemmas = any(each.name in checked for each in program.lemmas)
    bundled = BUNDLED.get(name, ())[1:] == (stored, default_digest(program)) and not has_lemmas
    if bundled or same_text or (name == program.name and _library_may_differ(program)):
        identity["model"] = current["model"]
    trusted = bundled or (same_text and os.environ.get(TRUST_VARIABLE) == "1")
    return identity, trusted and ENCODING_VERSION == 1 and not _was_corrected(program, current, bundled)


def _translate(old: Mapping[str, str]) -> dict[str, str]:
    def listed(key: str, empty: str) -> str:
        return "" if old.get(key, empty) == empty else old[key]

    return {
        "properties": listed("what is checked", "no property"),
        "model": old.get("the model", ""),
        **{key.removeprefix("the "): value for key, value in old.items() if key.startswith("the parameter ")},
        "without": listed("what is left out", "no step"),
        "symmetry": listed("symmetry", "off"),
        "messages": "any" if old.get("the number of messages") == "any" else "bounded",
        "deadlock": "on" if old.get("--deadlock") == "given" else "off",
        "all": "on" if old.get("--all") == "given" else "off",
    }


def default_digest(program: Program) -> str:
    """Return the semantic digest of a program with the properties of a default check."""
    checked = [each.name for each in (*program.invariants, *program.step_invariants)]
    return semantic_digest(as_released(program), checked)


def text_digest(program: Program) -> str:
    """Return the hash that format 1 has for a program, undoing later changes to the bundled protocols."""
    program = as_released(program)
    program = program.replaced(
        invariants=tuple(p.replaced(witness=None) if p.witness in _ADDED_WITNESSES else p for p in program.invariants),
        functions={name: each for name, each in program.functions.items() if name not in _ADDED_WITNESSES},
        notices=tuple(
            each.replaced(why=_RELEASED_REASONS.get(each.why, each.why))
            for each in program.notices
            if not each.hides_failure
        ),
    )
    library = {each.__name__ for each in (*program.cls.invariants, *program.cls.lemmas) if is_bundled(each)}
    added = library & _ADDED_PROPERTIES
    roots = [name for p in program.properties if p.name in added for name in (p.function, p.witness) if name]
    unused = {each.name for each in reachable_functions(program, *roots)}
    needed = [name for p in program.properties if p.name not in added for name in (p.function, p.witness) if name]
    unused -= {f.name for f in reachable_functions(program, *needed, *(program.functions.keys() - unused))}
    released = program.replaced(
        invariants=tuple(each for each in program.invariants if each.name not in added),
        lemmas=tuple(each for each in program.lemmas if each.name not in added),
        functions={name: each for name, each in program.functions.items() if name not in unused},
    )
    if lease := _lease_assumption(program):
        others = tuple(each for each in program.assumptions if each.function != lease)
        released = released.replaced(constraints=(lease, *program.constraints), assumptions=others)
    text = _MERGE.sub(_RELEASED_MERGE, _show_with_released_names(released)).replace(_TALLY, _RELEASED_TALLY)
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def _show_with_released_names(program: Program) -> str:
    library = ("quorate.invariants.", "quorate.models.")
    modules = {each.__file__: name for name, each in sys.modules.copy().items() if name.startswith(library)}
    names: dict[str, str] = {}
    for name, function in program.functions.items():
        module, released = modules.get(function.place.file), name
        if module and function.owner is None:
            bare, bracket, types = name.removeprefix(f"{module}.").partition("[")
            released = _RELEASED_NAMES.get(bare, bare) + bracket + types
        if released in names.values():  # The second function of a name is qualified by its module.
            released = f"{module or program.cls.__module__}.{released}"
        names[name] = released
    text = show(program.replaced(functions={names[name]: each for name, each in program.functions.items()}))
    changed = "|".join(re.escape(name) for name, released in names.items() if name != released)
    return re.sub(rf"(?<![\w.])({changed})(?![\w\[])", lambda found: names[found[0]], text) if changed else text


def _lease_assumption(program: Program) -> str:
    inherited = any(is_bundled(base) and _LEASE in vars(base) for base in program.cls.__mro__)
    return next((each.function for each in program.assumptions if inherited and each.name == _LEASE), "")


def _library_may_differ(program: Program) -> bool:
    """Return whether a different text may be due to bundled code, such as a renamed private helper."""
    classes = [program.cls, *(each.type.classes[0] for each in program.processes)]
    modules = {base.__module__ for cls in classes for base in cls.__mro__}
    properties = _shared_properties(program.cls)
    # The bundled protocols that use the same code show whether its text is still that of format 1.
    for name, (module, stored, _) in BUNDLED.items():
        model = getattr(import_module(f"quorate.models.{module}"), name)
        if model.__module__ in modules or properties & _shared_properties(model):
            if text_digest(compile_model(model)) != stored:
                return True
            properties -= _shared_properties(model)
    return _lease_is_redeclared(program)


def _lease_is_redeclared(program: Program) -> bool:
    """Return whether the user's model may have made the lease rule an assumption already in format 1."""
    return bool(_lease_assumption(program)) and not is_bundled(getattr(program.cls, _LEASE))


def _shared_properties(model: type[Protocol]) -> set[object]:
    return {each for each in (*model.invariants, *model.step_invariants, *model.lemmas) if is_bundled(each)}


def _was_corrected(program: Program, current: Mapping[str, str], bundled: bool) -> bool:
    """Return whether a correction of a bundled protocol may change the stored states or their layout."""
    # Raft's `merge` changed only for batches. In the bundled protocols it reaches the same states even then, but the
    # message numbering of an unbounded network is computed from unreachable states too.
    batches = current.get("parameter batch", "1") != "1" and any(n.endswith(".merge") for n in program.functions)
    return bool(_lease_assumption(program)) or (batches and (not bundled or current["messages"] == "any"))


BUNDLED: Mapping[str, tuple[str, str, str]] = {
    "ABD": ("registers.abd", "18501fe4ff1c0cf5", "de3a104eaeb2334440dd4de4b89ded04"),
    "AlternatingBit": ("classic.alternating_bit", "d67aa49660b39a50", "f1fff2dba616f36374d1b84038dc9e45"),
    "Chain": ("registers.chain", "b5d1adbde7890500", "405c4db90e9f3cd7c2fcd73dd7eb73c7"),
    "ChangRoberts": ("classic.chang_roberts", "c1c208785a13388c", "9d078f35ce347ada27011029e0a007d2"),
    "CheckQuorumRaft": ("raft.check_quorum", "cf197cdcb15e1e6f", "6817ddfe6366b932832938dc00b1d0f4"),
    "ClientsRaft": ("raft.clients", "7214f3049b4dba96", "8d5a3c9a45a12de653ab27c34bc6c534"),
    "Consensus": ("classic.consensus", "fac3f5717ae1a45f", "2f4bbd6ea43cd4dc351a6ad297782bb5"),
    "DieHard": ("classic.die_hard", "af950bfc0c129e3a", "22947df69608f5942cc3744c6447f647"),
    "DiskRaft": ("raft.disk", "cc94cb4a2676fbbe", "a6145599f8e84db0411a93a187044415"),
    "EWD840": ("classic.ewd840", "5e1a965a215407b7", "0cb6bf7cd1eaaf208a0a85fad4069dd4"),
    "Election": ("zab.election", "30d4578c53c080c9", "c46fc49b9a2c93e858a502cb83718e97"),
    "EtcdRaft": ("raft.etcd", "a72ee3bec3152ece", "6a7e077cd42d894315f5cd4bcc721c1c"),
    "FastPaxos": ("paxos.fast_paxos", "a52cc43e2a8cc0b7", "936f708171a864ada83a974231c7cd5b"),
    "FlexiblePaxos": ("paxos.flexible_paxos", "a62aa709db46db56", "be42be3bce20d4af54785cdbf42d0fc2"),
    "JointRaft": ("raft.joint", "74e5650517451395", "24b97c83c67e744ac7572963e8c62426"),
    "LearnersRaft": ("raft.learners", "34211d9063f4d2a8", "70f9511405e3c77d4406a4964b0df02f"),
    "LeaseRaft": ("raft.lease", "b774eeaf76678aab", "1aa02ca0af8974ba03040f1a9a45ca2e"),
    "MembershipRaft": ("raft.membership", "4887af1ea7264090", "18c180d37bd27c45e4c1388fc8fe5a58"),
    "MultiPaxos": ("paxos.multi_paxos", "7ba302b81ddcbf08", "891e3b62c3d65983b80b43693f4066f5"),
    "MultiPaxosTrimming": ("paxos.multi_paxos_trimming", "2386836ad9115d18", "e63abc960e75a78bee2297b86f767214"),
    "Paxos": ("paxos.paxos", "03b154b360d63e05", "ae5e844b950d65cc133b9bab5d8ee120"),
    "PaxosSets": ("paxos.paxos_sets", "9dc17a3f48b2fd31", "d745b89cd6feb9f895cf9ca3148f1270"),
    "Peterson": ("classic.peterson", "719d3f3d5a0f35c6", "941c8321a918fa16a1a7e1c45fb86cee"),
    "PreVoteRaft": ("raft.pre_vote", "059a2154ddc3619e", "19476488c5307d902b3643f9ee271167"),
    "Raft": ("raft.raft", "c9f272af4643b929", "3ce1474d5ea72c87bae1b7a33b935280"),
    "RaftCompaction": ("raft.compaction", "a1f5f81bdda61f8b", "7faa2f9225f128314958ba2208959ab0"),
    "ReadIndexRaft": ("raft.reads", "a83ff9c7a1a54fa4", "dcf45c5c6225769aae2b07f6ba2f2cdc"),
    "SessionRaft": ("raft.sessions", "8910e8fe19643439", "61aee0bed9885569355c04739e85562f"),
    "Simple": ("classic.simple", "482a54373b431ca9", "4d5fad91c2468b7adebd29edfd3fd67b"),
    "SteadyRaft": ("raft.steady", "6aa4c8c31169f6d9", "2932caef5e6737ae21ef83c2684665cb"),
    "SteadyTransferRaft": ("raft.steady_transfer", "940585c7d17506f4", "cf9077e5214100c0632f27ecc00696bc"),
    "ToyPaxos": ("toys", "1162cf297c66960b", "1cfa16a1675fc4031a6a1b0d7351764a"),
    "ToyRaft": ("toys", "9674f6bb2c6eab8f", "549ed767a7efe8909a88e4c1e78ebffc"),
    "TransactionCommit": ("classic.transaction_commit", "75fa7a4661175de0", "65bd71b2d9b0da710ab0ebd1fba91169"),
    "TransferRaft": ("raft.transfer", "8f91840bc43e8519", "b5bdbd1a5f7152f5248e1bc0dedb491e"),
    "TwoPhaseCommit": ("two_phase_commit", "e9c15a30013a9508", "79a6613c64d15c69bad5e061e8cc2380"),
    "TwoPhaseSites": ("two_phase_sites", "2f4fa0117bdcc78d", "ca76fba91dcedb54d9869f6f113996bf"),
    "ViewstampedReplication": ("viewstamped.viewstamped", "a0f881bae5d1cc32", "4a5646840f999faec99e68ebf2f40c0f"),
    "ViewstampedStableView": (
        "viewstamped.viewstamped_stable_view",
        "193e935a54cdca98",
        "efd025d202e5b170e75eb95218ead2fe",
    ),
    "ViewstampedTransfer": ("viewstamped.viewstamped_transfer", "429d2793e95213d3", "e7f4c9208c5175e75b190af084dcfd08"),
    "Voting": ("classic.voting", "bb06cd8f98cdb0b3", "5e0918c6ef16f42b337cfed7d45dca0c"),
    "Zab": ("zab.zab", "052dff225c53dc19", "aaa86932cdeb9117ccd02e7538d651b3"),
    "ZabCoarse": ("zab.coarse", "7f0c84418ab438e3", "8ab7cc2b1e3c6ad86270b900b527096a"),
    "ZabSync": ("zab.sync", "4bc1e84e5bcff1d2", "001d5e0280e844925cdbc178924e1557"),
}
"""For each bundled protocol: its public module, its hash in format 1, and the `default_digest` that means the same."""
