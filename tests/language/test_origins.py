"""A class, its functions, their frames and their file have the same origin."""

import dataclasses
import functools
import inspect
import sys

import pytest

from quorate.checker import check
from quorate.checker.semantics import System
from quorate.invariants import ClientHistory
from quorate.models.language import Process
from quorate.models.language.origins import Origin, is_bundled, origin_of, origin_of_file
from quorate.models.language.sources import find_def, find_nodes, function_of, is_compiled_from, read_tree
from quorate.models.mutants import MUTANTS
from quorate.models.raft import Server
from quorate.traces import Trace


class Own(Server):
    @property
    def shown(self): ...

    @staticmethod
    def fixed(): ...

    @classmethod
    def made(cls): ...

    constant = 3


@pytest.mark.parametrize(
    ("code", "origin"),
    [
        (Process, Origin.LANGUAGE),
        (System, Origin.LANGUAGE),
        (Server, Origin.PROTOCOL),
        (Server.timeout, Origin.PROTOCOL),
        (next(iter(MUTANTS.values())).protocol, Origin.MUTANT),
        (ClientHistory, Origin.INVARIANT),
        (check, Origin.CHECKER),
        (Trace, Origin.CHECKER),
        (Own, Origin.USER),
        (Own.fixed, Origin.USER),
    ],
)
def test_a_definition_and_its_file_agree(code, origin):
    assert origin_of(code) is origin
    assert origin_of_file(inspect.getsourcefile(code)) is origin


def test_a_frame_is_of_the_user_or_of_python():
    assert origin_of(sys._getframe()) is Origin.USER
    assert functools.singledispatch(lambda _: origin_of(sys._getframe(1)))(0) is Origin.STANDARD_LIBRARY
    assert origin_of_file(dataclasses.__file__) is Origin.STANDARD_LIBRARY


def test_a_wrapper_does_not_become_bundled_by_copying_a_name():
    @functools.wraps(Server.timeout)
    def timeout(self): ...

    assert timeout.__module__ == Server.__module__
    assert not is_bundled(timeout)


@pytest.mark.parametrize("name", ["shown", "fixed", "made"])
def test_each_kind_of_member_leads_to_its_def(name):
    function = function_of(vars(Own)[name])
    assert find_def(function.__code__, read_tree(__file__)).name == name
    assert function_of(Own.constant) is None


def test_the_lambdas_of_one_line_are_all_found():
    first, _ = lambda: 1, lambda: 2
    assert [node.body.value for node in find_nodes(first.__code__, read_tree(__file__))] == [1, 2]


def test_an_edit_of_the_same_size_is_seen(tmp_path):
    file = tmp_path / "edited.py"
    file.write_text("def answer(): return 1\n")
    names = {}
    exec(compile(file.read_text(), str(file), "exec"), names)
    assert is_compiled_from(names["answer"], read_tree(str(file)))
    file.write_text("def answer(): return 2\n")
    assert not is_compiled_from(names["answer"], read_tree(str(file)))
