"""Two versions of a model, made by editing its source."""

from ..codegen.lower.harness import load


def models(folder, *sources):
    modules = [load(folder, source) for source in sources]
    return [
        next(getattr(module, name) for name in ("Model", "Office", "Cache") if hasattr(module, name))()
        for module in modules
    ]
