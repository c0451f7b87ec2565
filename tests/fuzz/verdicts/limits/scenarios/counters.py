"""A counter that runs on. `terms` only bounds the search, although the code uses it, so no excess is a bug."""

from typing import NamedTuple

from ..versions import EDIT, SLIP, either
from .scenario import VIOLATED, Scenario


class Use(NamedTuple):
    """A use of the bound: the members that have it, and a claim that holds at every bound."""

    members: str
    claim: str = "self.term in self.written"


RECOVER = """
    @action
    def recover(self) -> None:
        self.term = max(term for term in {} if term in self.written)
"""

USES = {
    "range": Use(RECOVER.format("range(self.{bound} + 1)")),
    "domain in a step": Use(RECOVER.format("self.domain(Term)")),
    "domain in a property": Use(
        """
    @action
    def skip(self) -> None:
        require(self.term + 2 <= self.{bound})
        self.term += 2
        self.written.add(self.term)
""",
        claim="any(term == self.term for term in self.domain(Term))",
    ),
    "keys of a map": Use("    marks: Map[Term, bool] = shared(every(False))\n" + RECOVER.format("self.marks")),
    "start of a minimum": Use(
        """
    @action
    def recover(self) -> None:
        oldest = self.{bound}
        for term in self.written:
            if term >= self.term:
                oldest = min(oldest, term)
        self.term = oldest
"""
    ),
    "filter": Use(
        """
    @action
    def recover(self) -> None:
        self.term = max(term for term in self.written if term <= self.{bound})
"""
    ),
    "remainder": Use(
        """
    @action
    def recover(self) -> None:
        self.term = max(self.written) % (self.{bound} + 1)
"""
    ),
    "ceiling": Use(
        """
    @action
    def catch_up(self) -> None:
        self.term = min(self.term + 1, self.{bound})
        self.written.add(self.term)
"""
    ),
    "type_ok": Use(
        """
    @action
    def time_out(self) -> None:
        require(self.term < self.{bound})
        self.term += 1
        self.written.add(self.term)
""",
        claim="0 <= self.term <= self.{bound}",
    ),
}

SLIPS = {
    "at once": "if self.term > 0:\n    self.term = 0",
    "above the bound": "if self.term > 2:\n    self.term = 0",
}

EDITS = {
    "mirrored": "self.term <= after.term",
    "negated": "not after.term < self.term",
    "excused": "after.term >= self.term or after.term == 0",
}

MODEL = """
Term = Annotated[int, Range(0, "{bound}")]


class Model(Protocol):
    terms: int = 2
    {derived}
    term: Term = shared(0)
    written: set[Term] = shared({{0}})
    is_saved: bool = shared(True)
{members}
    @action
    def write(self) -> None:
        self.term += {step}
        self.written.add(self.term)
        self.is_saved = False

    @action
    def save(self) -> None:
        require(not self.is_saved)
        self.is_saved = True
        {slip}

    @invariant
    def is_known(self) -> bool:
        return {claim}

    @step_invariant
    def grows(self, after: Model) -> bool:
        {grows}
"""


def write(random):
    use = random.choice(list(USES))
    slip = random.choice(list(SLIPS))
    edit = random.choice(list(EDITS))
    bound = random.choice(("terms", "terms", "last"))
    source = MODEL.format(
        bound=bound,
        derived='last: int = derived("terms")' if bound == "last" else "",
        members=USES[use].members.format(bound=bound),
        step=random.choice((1, 1, 2)),
        slip=either(SLIP, "", SLIPS[slip]),
        claim=USES[use].claim.format(bound=bound),
        grows=either(EDIT, "return after.term >= self.term", f"return {EDITS[edit]}"),
    )
    summary = f"counter: {use}, bounded by {bound}, slip {slip}, {edit}"
    return Scenario(
        summary,
        source,
        is_honest=edit != "excused",
        search_bounds=("terms", "last"),
        higher_bounds={"terms": 4},
        slip_outcome=VIOLATED if slip == "at once" else "",
        needs_author=True,
    )
