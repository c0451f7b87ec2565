"""Load object code and call its kernels."""

from __future__ import annotations

import ctypes
import os
from collections.abc import Callable, Sequence
from threading import Lock

from ...runtime.meter import COUNTER
from .body import METER
from .llvm import binding, mangle
from .module import BOUNDS
from .parts import unbundle

# A child forked while another thread is inside LLVM would inherit a lock that is never released.
_LOADING = Lock()
os.register_at_fork(before=_LOADING.acquire, after_in_parent=_LOADING.release, after_in_child=_LOADING.release)


class MachineCode:
    """Loaded machine code. `object` is the bundle of object files, and `bounds` fills its table `BOUNDS`.

    The code is unmapped once this object and all its functions are collected. An address does not keep it alive.
    """

    def __init__(self, object_file: bytes, bounds: Sequence[int] = ()) -> None:
        self.object = object_file
        with _LOADING:
            llvm = binding()
            llvm.add_symbol(METER, ctypes.addressof(COUNTER))
            target = llvm.Target.from_default_triple().create_target_machine(jit=True)
            self._engine = llvm.create_mcjit_compiler(llvm.parse_assembly(""), target)
            for part in unbundle(object_file):
                self._engine.add_object_file(llvm.ObjectFileRef.from_data(part))
            self._engine.finalize_object()
            if bounds:
                address = self._engine.get_global_value_address(f"table.{BOUNDS}")
                assert address, "the code has no table of bounds"
                (ctypes.c_int64 * len(bounds)).from_address(address)[:] = list(bounds)

    def address(self, name: str) -> int:
        """Return the address of an exported kernel. Raises: `KeyError`."""
        with _LOADING:
            address: int = self._engine.get_function_address(mangle(name))
        if not address:
            raise KeyError(name)
        return address

    def function(self, name: str, n_args: int) -> Callable[..., int]:
        """Wrap an exported kernel as a Python function that releases the GIL.

        Pass words as integers, and pointers as addresses or ctypes arrays of 64-bit integers.
        """
        # c_void_p also serves for words: it accepts either sign and uses the same registers.
        prototype = ctypes.CFUNCTYPE(ctypes.c_int64, *[ctypes.c_void_p] * n_args)
        function = prototype(self.address(name))
        # Keep the code mapped for the lifetime of the function.
        function.code = self._engine  # type: ignore[attr-defined]  # ctypes allows new attributes, but its stubs do not
        return function
