"""Fixtures that share results between the parts of a test, and keep those of a patched compiler out of the caches."""

import pytest

from quorate.models.language.memo import unchanging_models

COMPILER = tuple(
    f"quorate.checker.{part}." for part in ("frontend", "ir", "parameters", "codegen.layout", "codegen.lower")
)


class _MonkeyPatch(pytest.MonkeyPatch):
    """The keys cover the checker's source files, so they would not notice a patch."""

    def setattr(self, target, *arguments, **options):
        name = target if isinstance(target, str) else getattr(target, "__module__", getattr(target, "__name__", ""))
        replaced = None if isinstance(target, str) or not arguments else getattr(target, arguments[0], None)
        origin = getattr(replaced, "__module__", "")  # a function of the compiler may be patched where it is imported
        is_compiler = f"{name}.".startswith(COMPILER) or f"{origin}.".startswith(COMPILER)
        if is_compiler and arguments[:1] != ("fingerprint_of",):
            super().setattr("quorate.checker.frontend.caching.translations.fingerprint_of", lambda cls: None)
            super().setattr("quorate.checker.ir.provenance._keys", {})
        super().setattr(target, *arguments, **options)


@pytest.fixture
def monkeypatch():
    """Replace the built-in fixture. A patch of the compiler turns off the caches of IR and kernel source."""
    with _MonkeyPatch.context() as patch:
        yield patch


@pytest.fixture
def unchanging():
    """Let all the checks, systems and replays of a test share their analyses, as the runs of one check do."""
    with unchanging_models():
        yield
