"""The compiler front end: translates a model's Python source to the IR and reports errors with their location."""

from .errors import ERROR_TEMPLATES, ModelErrors
from .translations import compile_model
from .unused import check_unused

__all__ = ["ERROR_TEMPLATES", "ModelErrors", "check_unused", "compile_model"]
