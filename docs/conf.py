"""Sphinx configuration for the Markdown documentation. CONTRIBUTING.md has the build command.

The source directory is the repository root, so relative links work both on the site and on GitHub or GitLab. Site-only
content is marked by HTML comments, which the modules in `extensions` expand.
"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent / "extensions"))

project = "quorate"
html_title = "quorate"
html_theme = "furo"
extensions = ["myst_parser", "sphinx.ext.autodoc", "navigation", "reference", "sources"]
root_doc = "docs/index"
include_patterns = ["*.md", "docs/**", "tests/README.md"]

myst_enable_extensions = ["html_image"]  # the README sets the width of its picture
myst_heading_anchors = 4  # the same anchors as on GitHub and GitLab
suppress_warnings = ["misc.highlighting_failure"]  # notebook cells and abridged output do not lex

default_role = "py:obj"  # docstrings put names in single backticks
add_module_names = False
toc_object_entries = False  # the reference tables already link to them
autodoc_preserve_defaults = True
autodoc_member_order = "bysource"
autodoc_typehints_format = "short"
python_use_unqualified_type_names = True
python_maximum_signature_line_length = 200

templates_path = ["extensions"]
html_additional_pages = {"index": "front.html"}
html_copy_source = False
html_show_copyright = False
html_static_path = ["extensions/site.css"]
html_css_files = ["site.css"]
