"""Renew the screenshots of the manual: `python -m tests.browser.pictures`."""

import shutil
from contextlib import chdir
from pathlib import Path
from tempfile import TemporaryDirectory

from playwright.sync_api import expect, sync_playwright

from quorate.models.raft import Raft

from ..support.explorer import serve
from .conftest import FORGETFUL, LAPTOP, paste

PICTURES = Path(__file__).resolve().parents[2] / "docs" / "pictures"

CONFIGURATION = """\
[[check]]
name = "raft"
model = "raft"
exactly = true

[[check]]
name = "vote in memory"
model = "raft"
with = "forgetful.py"
parameters = { crashes = 1, messages = 3 }
properties = ["single_leader_per_epoch"]
exactly = true
"""


def main():
    with TemporaryDirectory() as folder, chdir(folder), sync_playwright() as playwright:
        Path("forgetful.py").write_text(FORGETFUL)
        Path("quorate.toml").write_text(CONFIGURATION)
        assert paste("quorate ci --keep-going --report html=report.html").returncode == 1
        page = playwright.chromium.launch(executable_path=shutil.which("chromium")).new_page(viewport=LAPTOP)
        page.goto(Path("report.html").resolve().as_uri())
        page.locator("#summary").screenshot(path=PICTURES / "report.png")
        page.click("text=Open the trace")
        page.click("#notable button:has-text('crashes')")
        page.click("#effects .name")
        page.screenshot(path=PICTURES / "trace.png")
        with serve(Raft(), "raft") as server:
            page.goto(f"{server.address}#walk=0.0.3.3.3")
            expect(page.locator("#choices li").first).to_be_visible()
            page.screenshot(path=PICTURES / "explorer.png")


if __name__ == "__main__":
    main()
