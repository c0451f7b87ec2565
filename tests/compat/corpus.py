"""Print what the installed release finds for each program of the corpus: `python tests/compat/corpus.py`."""

import sys
from pathlib import Path

from quorate.checker import check

FILE = Path(__file__).with_name("inputs") / "spellings.py"


def summarise(model, engine):
    """Return the verdict and the counts, without and with symmetry."""
    results = [
        check(model(), engine=engine, exactly=True, threads=1),
        check(model(), engine="reference", exactly=True, symmetry=True, threads=1),
    ]
    return " ".join(f"{each.verdict.value}:{each.distinct_states}:{each.generated_states}" for each in results)


if __name__ == "__main__":
    sys.path.insert(0, str(FILE.parent))
    from spellings import PROGRAMS

    for name, program in PROGRAMS.items():
        print(name, summarise(program, "reference"))
