"""Publish highlighted listings of the source files that the documentation links to."""

import inspect
import os
from importlib import import_module
from pathlib import Path

from docutils import nodes
from entries import in_tree
from sphinx import addnodes
from sphinx.application import Sphinx
from sphinx.builders.html import StandaloneHTMLBuilder

ROOT = Path(__file__).parent.parent.parent
FOLDER = "source"


def show_sources(app: Sphinx, page: nodes.document) -> None:
    """Point file and directory links to their listings, and add a source link to each documented object."""
    name = app.env.docname
    for link in [*page.findall(addnodes.download_reference), *page.findall(addnodes.pending_xref)]:
        if target := linked_file(app, name, link):
            link.replace_self(reference(app, name, target, *link.children))
    for signature in page.findall(addnodes.desc_signature):
        if place := find_definition(signature["module"], signature["fullname"]):
            text = nodes.inline("", "[source]", classes=["viewcode-link"])
            signature += reference(app, name, place[0], text, line=place[1])


def linked_file(app: Sphinx, page: str, link: nodes.Element) -> str | None:
    """Return the file or directory that a link targets, or None for a page or an API object."""
    target = link["reftarget"]
    if link["refdomain"] == "doc":  # a Markdown file, relative to the root
        return None if target in app.env.found_docs else f"{target}.md"
    path = os.path.normpath(Path(page).parent / target)
    return path if link["reftype"] == "myst" and (ROOT / path).exists() else None


def reference(app: Sphinx, page: str, file: str, *text: nodes.Node, line: int = 0) -> nodes.reference:
    """Register a file for publishing and return a link to its listing."""
    vars(app.env).setdefault("shown_sources", set()).add(file)
    address = app.builder.get_relative_uri(page, f"{FOLDER}/{file}") + (f"#L-{line}" if line else "")
    return nodes.reference("", "", *text, internal=True, refuri=address)


def find_definition(module: str, name: str) -> tuple[str, int] | None:
    """Return the file and line of a module-level class or function, or None for any other object."""
    definition = getattr(import_module(module), name, None)
    if not (inspect.isclass(definition) or inspect.isfunction(definition)):
        return None
    return in_tree(definition), inspect.getsourcelines(definition)[1]


def write(app: Sphinx, failed: Exception | None) -> None:
    """Write a highlighted listing with line anchors for each linked file."""
    assert isinstance(app.builder, StandaloneHTMLBuilder)
    for name in sorted(vars(app.env).get("shown_sources", ())):
        language = "python" if name.endswith(".py") else "text"
        file = ROOT / name
        source = file.read_text() if file.is_file() else "\n".join(sorted(entry.name for entry in file.glob("[!_]*")))
        text = app.builder.highlighter.highlight_block(source, language, linenos="inline", lineanchors="L")
        page = Path(app.outdir, FOLDER, f"{name}.html")
        page.parent.mkdir(parents=True, exist_ok=True)
        up = "../" * (name.count("/") + 1)
        page.write_text(app.builder.templates.render("source.html", {"name": name, "text": text, "up": up}))


def setup(app: Sphinx) -> None:
    """Register the extension with Sphinx."""
    app.connect("doctree-read", show_sources, priority=1)  # before Sphinx collects downloadable files
    app.connect("build-finished", write)
