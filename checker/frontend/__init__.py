"""The compiler front end: translates a model's Python source to the IR and reports errors with their location."""

from .caching.translations import compile_model
from .checks.unused import check_unused
from .errors import ERROR_TEMPLATES, ModelErrors

__all__ = ["ERROR_TEMPLATES", "ModelErrors", "check_unused", "compile_model"]
