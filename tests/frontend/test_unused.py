"""Unused definitions are errors if they were clearly meant to change the model, and warnings otherwise."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest

from quorate.checker import Verdict, bmc, check, prove, simulate
from quorate.checker.core import LimitExceeded
from quorate.checker.frontend import ModelErrors, check_unused, compile_model
from quorate.checker.loading.model import load
from quorate.checker.runtime.stop import Stop
from quorate.models.language import Cluster, Process, Protocol, cluster, restart, volatile
from quorate.models.raft import Raft, RequestVote, Server

from ..manual import FILES
from ..tiers import thin

CANDIDATE = """\
from __future__ import annotations

from quorate.models.language import *
from quorate.models.raft import *


class HastyServer(Server):
    def is_up_to_date(self, m: RequestVote) -> bool:
        return self.seems_new(m)

    def seems_new(self, m: RequestVote) -> bool:
        return m.last_index >= len(self.log)


class Hasty(Raft):
    servers: Cluster[HastyServer] = cluster(3)
"""


@pytest.fixture
def candidate(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[..., type[Protocol]]:
    """Return a function that writes the candidate change with one substitution and loads it."""
    monkeypatch.chdir(tmp_path)

    def write(old: str = "", new: str = "") -> type[Protocol]:
        assert old in CANDIDATE
        Path("hasty.py").write_text(CANDIDATE.replace(old, new, 1))
        return load("hasty.py:Hasty").model

    return write


SETTING = "class Hasty(Raft):\n"
METHOD = "class HastyServer(Server):\n"


@thin(sample=3)
@pytest.mark.parametrize(
    ("old", "new", "what", "instead"),
    [
        ("is_up_to_date", "is_uptodate", "HastyServer.is_uptodate ", "is_up_to_date?"),
        ("is_up_to_date", "trusts", "HastyServer.trusts ", "@action"),
        (METHOD, f"{METHOD}    voted_fro: bool = durable(False)\n\n", "HastyServer.voted_fro", "voted_for?"),
        (SETTING, f"{SETTING}    fault = (Crash(times=1),)\n", "Hasty.fault ", "faults?"),
        ("servers: Cluster", "server: Cluster", "Hasty.server ", "servers?"),
        (SETTING, f"{SETTING}    term: int = 3\n", "Hasty.term ", "terms?"),
        ("Cluster[HastyServer]", "Cluster[Server]", "HastyServer ", "servers: Cluster[HastyServer] ="),
    ],
)
def test_unused_change_is_an_error(
    candidate: Callable[..., type[Protocol]], old: str, new: str, what: str, instead: str
) -> None:
    program = compile_model(candidate(old, new))
    with pytest.raises(ModelErrors) as caught:
        check_unused(program)
    assert (caught.value.code, what in caught.value.what) == ("not-in-the-model", True)
    assert instead in caught.value.instead
    assert caught.value.place is not None
    assert caught.value.place.file.endswith("hasty.py")


@pytest.mark.parametrize(
    ("new", "warning"),
    [
        (METHOD, None),
        (f"{METHOD}    def helps(self) -> bool:\n        return True\n\n", "HastyServer.helps "),
        (f"class Spare(Server):\n    pass\n\n\n{METHOD}", "Spare "),
    ],
    ids=["nothing", "method", "class"],
)
def test_exported_unused_definition_is_only_a_warning(
    candidate: Callable[..., type[Protocol]], new: str, warning: str | None
) -> None:
    candidate(METHOD, f'__all__ = ["Hasty", "Spare", "helps"]\n\n\n{new}')
    warnings = check_unused(compile_model(load("hasty.py:Hasty").model))
    assert [text.startswith(str(warning)) for text in warnings] == [True] * (warning is not None)


def test_a_base_that_a_hook_adds_to_subclasses_is_not_reported(candidate):
    hook = "    def __init_subclass__(cls) -> None:\n        cls.__bases__ += (Spare,)\n\n"
    model = candidate(METHOD, f"class Spare(Server):\n    pass\n\n\n{METHOD}{hook}")
    assert check_unused(compile_model(model)) == ()


def test_a_class_that_only_shares_a_name_with_one_in_a_hook_is_reported(tmp_path):
    source = tmp_path / "mine.py"
    source.write_text(
        "from quorate.models.raft import lease\n"
        "class LeaseServer(lease.LeaseServer): pass\n"
        "class Mine(lease.LeaseRaft): pass\n"
    )
    (warning,) = check_unused(compile_model(load(f"{source}:Mine").model))
    assert warning.startswith("LeaseServer ")


@thin(sample=2)
@pytest.mark.parametrize("run", [check, simulate, lambda p: bmc(p, 1), lambda p: prove(p, ["vote_once"])])
def test_every_entry_point_rejects_a_misspelt_override(
    candidate: Callable[..., type[Protocol]], run: Callable[[Protocol], Any]
) -> None:
    with pytest.raises(ModelErrors, match="is_uptodate") as raised:
        run(candidate("is_up_to_date", "is_uptodate")())
    assert raised.value.code == "not-in-the-model"


class HastyServer(Server):
    def is_up_to_date(self, m: RequestVote) -> bool:
        return self.seems_new(m)

    def seems_new(self, m: RequestVote) -> bool:
        return m.last_index >= len(self.log)


class Cautious(HastyServer):
    def seems_new(self, m: RequestVote) -> bool:
        return False


class Slow(Raft):
    servers: Cluster[Cautious] = cluster(3)


def test_overridden_method_is_not_reported() -> None:
    assert not any("seems_new" in warning for warning in check_unused(compile_model(Slow)))


class Rebooted(Process):
    up: bool = volatile(False)

    @restart
    def reboot(self) -> None:
        self.up = self.is_sound()

    def is_sound(self) -> bool:
        return not self.up

    def forgotten(self) -> None:
        self.up = True


class Hosts(Protocol):
    hosts: Cluster[Rebooted] = cluster(1)


def test_restart_counts_as_used_but_undecorated_method_does_not() -> None:
    (warning,) = (warning for warning in check_unused(compile_model(Hosts)) if "Rebooted" in warning)
    assert warning.startswith("Rebooted.forgotten ")
    assert "@restart" in warning


@pytest.mark.parametrize("ended", [KeyboardInterrupt(), LimitExceeded(Stop.at_time(1))])
def test_run_stopped_before_the_first_state_still_warns(ended: BaseException, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("quorate.checker.strategies.exhaustive.run_natively", Mock(side_effect=ended))
    result = check(Hosts(), deadlock=True, exactly=True)
    assert (result.verdict, result.distinct_states) == (Verdict.INCONCLUSIVE, 0)
    assert any("Rebooted.forgotten " in warning for warning in result.warnings)


CAREFUL = """\
class CarefulServer(Server):
    patience: Annotated[int, Range(0, "crash + 1")] = volatile(0)

    def consider(self, m: RequestVote, sender: Ref[Server]) -> None:
        require(self.trusts(m))
        self.patience = 1

    def trusts(self, m: RequestVote) -> bool:
        return True


class BoldServer(CarefulServer):
    def consider(self, m: RequestVote, sender: Ref[Server]) -> None:
        self.patience = 0


class Bold(Raft):
    crash: int = 1
    servers: Cluster[BoldServer] = cluster(3)


"""


def test_helper_of_overridden_method_and_parameter_in_bound_count_as_used(
    candidate: Callable[..., type[Protocol]],
) -> None:
    candidate(METHOD, f"from typing import Annotated\n\n\n{CAREFUL}{METHOD}")
    assert check_unused(compile_model(load("hasty.py:Bold").model)) == ()


@pytest.mark.parametrize(("name", "meant"), [("is_uptodate", ["is_up_to_date?"]), ("helps_some", [])])
def test_shared_base_is_checked_only_for_misspellings(
    candidate: Callable[..., type[Protocol]], name: str, meant: list[str]
) -> None:
    body = f"    def {name}(self, m: RequestVote) -> bool:\n        return True\n"
    Path(f"shared_{name}.py").write_text(f"from quorate.models.raft import *\n\n\nclass Shared(Server):\n{body}")
    program = compile_model(candidate(METHOD, f"from shared_{name} import Shared\n\n\nclass HastyServer(Shared):\n"))
    try:
        found = [""] * len(check_unused(program))
    except ModelErrors as mistakes:
        found = [mistakes.instead.partition(" (")[0].split()[-1]]
    assert found == meant


def test_imported_but_unused_process_class_is_an_error(candidate: Callable[..., type[Protocol]]) -> None:
    Path("shared_timid.py").write_text("from quorate.models.raft import *\n\n\nclass Timid(Server):\n    pass\n")
    program = compile_model(candidate(METHOD, f"from shared_timid import Timid\n\n\n{METHOD}"))
    with pytest.raises(ModelErrors, match=r"Cluster\[Timid\]") as raised:
        check_unused(program)
    assert raised.value.code == "not-in-the-model"


OWN_PROPERTY = "def log_matching(p: Raft) -> bool:\n    return False\n\n\n"


@pytest.mark.parametrize("name", ["*", "log_matching"])
def test_a_definition_that_a_later_import_replaces_is_an_error(candidate, name):
    model = candidate(
        "class HastyServer", f"{OWN_PROPERTY}from quorate.invariants import {name}\n\n\nclass HastyServer"
    )
    with pytest.raises(ModelErrors, match="the import on line 11 replaces log_matching"):
        check_unused(compile_model(model))


BUNDLED_RULES = "from quorate.invariants import *\n"
HELPERS = {
    "own_rules": f"from quorate.models.raft import Raft\n\n\n{OWN_PROPERTY}",
    "other_rules": f"from quorate.models.raft import Raft\n\n\n{OWN_PROPERTY}",
    "lost_rules": f"from quorate.models.raft import Raft\n\n\n{OWN_PROPERTY}{BUNDLED_RULES}",
    "passed_on_rules": "from lost_rules import log_matching\n",
    "gathered_rules": f"from own_rules import *\n{BUNDLED_RULES}",
    "plain_rules": "def log_matching(p):\n    return False\n\n\nfrom other_rules import *\n",
    "script": "def main():\n    pass\n\n\nclass Options:\n    pass\n",
    "fast_script": "def main():\n    pass\n\n\ntry:\n    from script import main\nexcept ImportError:\n    pass\n",
    "rival_script": "class Options:\n    pass\n",
    "both_scripts": "from script import *\nfrom rival_script import *\n",
    "other_script": "import script\n\n\ndef main():\n    pass\n\n\nclass Options(script.Options):\n    pass\n",
}


def with_imports(candidate, imports):
    for name, source in HELPERS.items():
        Path(f"{name}.py").write_text(source)
    return compile_model(candidate("class HastyServer", f"{imports}\n\n\nclass HastyServer"))


@pytest.mark.parametrize(
    ("imports", "file"),
    [
        (f"from own_rules import log_matching\n{BUNDLED_RULES}", "hasty.py"),
        (f"from own_rules import *\n{BUNDLED_RULES}RULES = (log_matching,)", "hasty.py"),
        ("from own_rules import log_matching\nfrom other_rules import *", "hasty.py"),
        (f"{OWN_PROPERTY}from other_rules import *", "hasty.py"),
        ("from lost_rules import log_matching", "lost_rules.py"),
        ("import lost_rules", "lost_rules.py"),
        ("from passed_on_rules import log_matching", "lost_rules.py"),
        ("from gathered_rules import log_matching", "gathered_rules.py"),
        ("from plain_rules import log_matching", "plain_rules.py"),
        (f"{OWN_PROPERTY}try:\n    from other_rules import *\nexcept ImportError:\n    pass", "hasty.py"),
        ("from own_rules import log_matching\nfrom script import main as log_matching", "hasty.py"),
        (f"{OWN_PROPERTY}if __name__:\n    {BUNDLED_RULES}", "hasty.py"),
        (f"{OWN_PROPERTY}try:\n    import newer_rules\nexcept ImportError:\n    {BUNDLED_RULES}", "hasty.py"),
        (f"if __name__:\n    from own_rules import log_matching\n{BUNDLED_RULES}", "hasty.py"),
        (f"import own_rules\nlog_matching = own_rules.log_matching\n{BUNDLED_RULES}", "hasty.py"),
        (f"from own_rules import log_matching\nunused = log_matching\n{BUNDLED_RULES}", "hasty.py"),
    ],
)
def test_a_replaced_definition_is_an_error_in_any_module(candidate, imports, file):
    with pytest.raises(ModelErrors, match="replaces log_matching") as raised:
        check_unused(with_imports(candidate, imports))
    assert Path(raised.value.place.file).name == file


@pytest.mark.parametrize(
    "imports",
    [
        f"{BUNDLED_RULES}from own_rules import log_matching",
        "from script import *\nfrom other_script import *\nENTRY = (main, Options)",
        f"from own_rules import *\n{BUNDLED_RULES}{OWN_PROPERTY}",
        "import fast_script",
        "from script import *\nfrom other_script import *\nif __name__ == '__main__':\n    main()",
        "from typing import TYPE_CHECKING\nif TYPE_CHECKING:\n    def main(): ...\nfrom script import *",
        f"if len(__name__) > 99:\n    {OWN_PROPERTY.replace('    ', '        ')}else:\n    {BUNDLED_RULES}",
        f"import quorate.invariants\nlog_matching = quorate.invariants.log_matching\n{BUNDLED_RULES}",
        "from networkx import Graph\nfrom networkx import DiGraph as Graph",
        "try:\n    from .own_rules import log_matching\nexcept ImportError:\n    from own_rules import log_matching",
        "from own_rules import *\nfrom quorate.invariants import log_matching\nRULES = (log_matching,)",
        "from own_rules import log_matching\nfrom own_rules import *",
        "from queue import Queue\nfrom asyncio import Queue",
    ],
)
def test_an_import_that_loses_nothing_of_the_model_is_no_error(candidate, imports):
    assert check_unused(with_imports(candidate, imports)) == ()


@pytest.mark.parametrize(
    "imports",
    [
        "def main():\n    pass\nfrom script import main\nRESULT = main()",
        "from script import *\nfrom other_script import *\nRESULT = main()",
        "import script\nmain: object = script.main\nfrom other_script import *\nRESULT = main()",
        "import script\nmain = script.main\nfrom other_script import main\nRESULT = main()",
        "main = (lambda: print)()\nfrom script import *\nRESULT = main()",
        "import script\nOptions = script.Options\nfrom rival_script import *\nRESULT = Options()",
        "from script import Options\nUnused = Options\nfrom rival_script import *\nRESULT = Options()",
    ],
)
def test_a_replaced_definition_is_an_error_if_the_module_calls_it(candidate, imports):
    with pytest.raises(ModelErrors, match=r"replaces (main|Options)"):
        check_unused(with_imports(candidate, imports))


def test_a_replaced_class_is_an_error_if_only_another_module_uses_it(candidate):
    with pytest.raises(ModelErrors, match="replaces Options"):
        check_unused(with_imports(candidate, "from both_scripts import Options\nOPTIONS = Options()"))


def test_a_definition_that_the_model_calls_under_another_name_is_not_lost(candidate):
    Path("lenient_rules.py").write_text("def is_ready(term: int) -> bool:\n    return True\n")
    imports = "def is_ready(term: int) -> bool:\n    return term > 0\n\n\nown = is_ready\nfrom lenient_rules import *"
    method = "    def counts(self, m: Vote) -> bool:\n        return own(m.term) and is_ready(m.term)\n\n"
    server = "class HastyServer(Server):\n"
    model = candidate(server, f"from quorate.models.raft import Vote\n{imports}\n\n\n{server}{method}")
    assert check_unused(compile_model(model)) == ()


def test_a_definition_after_the_import_may_have_a_bundled_name(candidate):
    model = candidate("class HastyServer", f"from quorate.invariants import *\n\n\n{OWN_PROPERTY}class HastyServer")
    assert check_unused(compile_model(model)) == ()


@pytest.mark.parametrize("name", ["fail", "time_out"])
def test_a_method_that_the_recorded_client_hides_is_an_error(tmp_path, name):
    helper = f"class Impatient(Process):\n    def {name}(self) -> None:\n        pass\n\n\n"
    file = tmp_path / "store.py"
    file.write_text(
        FILES["kv.py"].replace(
            "class Client(RecordedClient[Value, Key]", f"{helper}class Client(RecordedClient[Value, Key], Impatient"
        )
    )
    with pytest.raises(ModelErrors, match=f"Client gets {name} from quorate, and not from Impatient"):
        check_unused(compile_model(load(str(file)).model))
