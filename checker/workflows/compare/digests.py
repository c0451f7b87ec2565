"""Digests of functions that are equal in two versions only if the functions do the same.

Unlike the forms of `definitions`, no trace stores them, and they have the code of each callee in place of its name.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from enum import Enum

from ... import ir
from ...definitions.compiled import CodeEncoder
from ...definitions.parts import Renames, digest_of, make_name
from ...ir.callgraph import walk_reachable


class CodeDigests:
    """The digests of the functions of one version, in which all names are those of the candidate."""

    def __init__(self, program: ir.Program, parameters: Mapping[str, object], renames: Renames) -> None:
        self.program, self.parameters, self.renames = program, parameters, renames
        self._known: dict[str, str] = {}

    def of(self, name: str) -> str:
        """Return the digest of a function, with its callees and the values of the parameters that they read."""
        if name not in self._known:
            function = self.program.functions[name]
            self._known[name] = digest_of(_Encoder(self, function).code((function.parameters, function.body)))
        return self._known[name]

    def of_types(self, name: str) -> str:
        """Return the digest of the types of a function's parameters, without the bounds that `limits` compares."""
        function = self.program.functions[name]
        return digest_of(_Encoder(self, function).code(tuple(parameter.type for parameter in function.parameters)))

    def of_declarations(self, names: Sequence[str]) -> str:
        """Return the digest of the bounds of all that some functions take, store and send, and of their defaults."""
        functions = [self.program.functions[name] for name in names]
        nodes = list(walk_reachable(self.program, *functions))
        used = {node.name for node in nodes if isinstance(node, ir.ReadField | ir.ToField)}
        fields = [*self.program.shared, *(field for process in self.program.processes for field in process.fields)]
        types = [node.type for node in nodes if isinstance(node, ir.MakeRecord)]
        types += [parameter.type for function in functions for parameter in function.parameters]
        encoder = _Encoder(self, None)
        declared = [(encoder.domain(field.type), encoder.code(field.default)) for field in fields if field.name in used]
        return digest_of([declared, list(map(encoder.domain, types))])


class _Encoder(CodeEncoder):
    def __init__(self, digests: CodeDigests, function: ir.Function | None) -> None:
        super().__init__(digests.program, function)
        self._digests = digests

    def refer(self, name: str) -> object:
        return self._digests.renames.get(name, name)

    def value(self, value: object) -> object:
        if isinstance(value, Enum) and isinstance(value, int):
            return super().value(value), value.value
        return super().value(value)

    def code(self, node: object) -> object:
        match node:
            case ir.Widen() | ir.Recast():  # a record that joins a union changes no code
                return self.code(node.value)
            case ir.Call():
                return "call", list(map(self._digests.of, node.functions)), self.code((node.owner, node.arguments))
            case ir.Parameter():
                return super().code(node), self.value(self._digests.parameters[node.name])
            case ir.MakeRecord(type=ir.RecordT(cls=cls, names=names)):
                return super().code(node), [self.refer(make_name("item", cls.__name__, name)) for name in names]
        return super().code(node)
