"""`quorate init`: set up a repository for CI checks."""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path

import click

from ...models.language import ModelError
from ..reporting.console import print_stdout
from ..reporting.output import write_into
from ..workflows.ci.configuration import check_header, find_documents, find_repository, rebase_path
from ..workflows.ci.installation import build_wheel, requirement, wheel_name
from ..workflows.ci.templates import CONFIGURATION, WORKFLOW, format_check, render_templates
from .command import Subcommand


@click.command("init", cls=Subcommand)
@click.argument("model", required=False)
def command(model: str | None) -> None:
    """Create a configuration that checks MODEL, and a CI workflow.

    Without MODEL, the configuration checks an example of a change to Raft, which comes with a test. The files go into
    the repository root, or the current folder outside a repository. Existing files are left unchanged.
    """
    root = find_repository(Path.cwd())
    if model is not None:
        model = _name_from_root(model, root)
    source, wheel = requirement(root), f"third_party/{wheel_name()}"
    documents = list(find_documents(root))
    config_files = [document.file.name for document in documents]
    for name, text in render_templates(source or f"./{wheel}", model).items():
        is_written = _write_if_missing(root, _target_name(name, config_files), text)
        if model is not None and name == CONFIGURATION and documents and not is_written:
            table = format_check(model, check_header(documents[0]))
            print_stdout(f"       unless it checks {model} already, add:\n\n{table}")
    workflow = root / WORKFLOW
    if workflow.is_file() and wheel.encode() in workflow.read_bytes() and _write_if_missing(root, wheel, build_wheel()):
        print_stdout("       commit it too: the workflow installs this copy of quorate")
    for advice in _list_outdated(workflow, source or f"./{wheel}"):
        print_stdout(f"       {WORKFLOW} {advice}")
    print_stdout("\nnext   run the checks with quorate ci, or list them with quorate config")


def _name_from_root(model: str, root: Path) -> str:
    """Return the name of a model in the configuration. Raises: `ModelError` if CI could not load it."""
    from ..loading.model import load  # without a model, the command starts sooner
    from ..loading.name_clashes import require_unambiguous

    for folder in (Path.cwd(), root):
        require_unambiguous(model, folder)
    load(model)
    name = rebase_path(Path.cwd(), model, root)
    if Path(name).parts[0] == os.pardir:
        instead = f"move it into {root}, or run quorate init in its own repository"
        raise ModelError("bad-option", f"{model} is outside the repository, so CI would not have it", instead=instead)
    return name


def _list_outdated(workflow: Path, requirement: str) -> Iterator[str]:
    """Yield what a workflow of an earlier version lacks."""
    text = workflow.read_text("utf-8", "replace") if workflow.is_file() else ""
    if "quorate ci" not in text:  # it uses the action, which is always current
        return
    if "--compare" not in text:
        yield "does not pass --compare, so a pull request can weaken a check"
    elif "merge_group" not in text:
        yield "compares nothing in a merge queue"
    if requirement not in text:
        yield "installs another copy of quorate than this one"
    if any(part not in text for part in ("--compare", "merge_group", requirement)):
        yield "is written anew if you delete it and run quorate init again"


def _target_name(name: str, config_files: list[str]) -> str:
    """Return the existing configuration file in place of the default one, if there is one."""
    return config_files[0] if name == CONFIGURATION and config_files else name


def _write_if_missing(root: Path, name: str, text: str | bytes) -> bool:
    if (root / name).exists():
        print_stdout(f"left   {name} (already exists)")
        return False
    write_into((root / name).parent, Path(name).name, text)
    print_stdout(f"wrote  {name}")
    return True
