"""A stand-in that imports this clone as `quorate`, whatever its folder is called and whichever copy is installed.

pyproject.toml puts this folder first on the path of pytest, and conftest.py on that of the processes that tests start.
"""

import sys
from importlib.util import module_from_spec, spec_from_file_location
from pathlib import Path

spec = spec_from_file_location(__name__, Path(__file__).resolve().parents[2] / "__init__.py")
package = sys.modules[__name__] = module_from_spec(spec)
spec.loader.exec_module(package)
