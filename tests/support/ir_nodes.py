"""The kinds of IR node."""

from quorate.checker import ir


def kinds(base: type[ir.Node]) -> set[type[ir.Node]]:
    return {k for k in vars(ir).values() if isinstance(k, type) and issubclass(k, base) and k is not base}
