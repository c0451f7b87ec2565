"""`quorate explore`: interactive exploration in the browser."""

from __future__ import annotations

import html
import shlex
import signal
import tempfile
import webbrowser
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import replace
from pathlib import Path

import click

from ...models.language import ModelError
from ...models.language.parameters import format_parameter_value, without_derived
from ..loading.model import ModelSpec
from ..reporting.console import print_stderr, print_stdout
from ..reporting.output import require_writable, write
from ..reporting.trace_files import format_of
from ..runtime.job_control import forward_suspension
from ..runtime.signals import handle_signals
from ..workflows.explorer import ExplorerServer, ExplorerService, SearchLauncher
from ..workflows.saved_traces import read_trace_prefix
from . import options
from .command import Subcommand, current_command_line


@click.command("explore", cls=Subcommand)
@options.model
@options.begin
@options.watch
@click.option(
    "--walk", metavar="NUMBERS", default="", help="Start at the end of this walk, copied from the page's URL."
)
@click.option("--port", type=click.IntRange(0, 65535), default=0, help="Listen on this port instead of any free one.")
@click.option("--open", "opens", is_flag=True, help="Open the page in the browser.")
@click.option(
    "--output", metavar="FILE", callback=options.parse_path, help="Save the walk as a trace, and start no server."
)
def command(
    spec: ModelSpec, begin: str | None, watched: tuple[str, ...], walk: str, port: int, opens: bool, output: Path | None
) -> None:
    """Step through MODEL interactively in the browser.

    Shows the effect of each step and why other steps are disabled. The printed URL is local to this machine and grants
    full access, so keep it private. Message bounds are raised unless you set them with -p. Press Ctrl-C to stop.
    """
    if begin and walk:
        raise click.UsageError("--from cannot be combined with --walk")
    require_writable(output)
    spec = replace(spec, begin=read_trace_prefix(begin))
    service = ExplorerService(spec.protocol(), str(spec), spec.parameters, watched)
    if spec.begin:
        walk, stopped = service.import_trace(spec.begin)
        if stopped:
            print_stderr(f"{begin} replays only partially: {stopped}")
    if output:
        write(output, service.export(walk, format_of(output))[1])
        return
    with _create_server(service, spec, port) as server, ExitStack() as stack:
        address = f"{server.address}#walk={service.walk(walk)['walk']}"
        print_stdout(f"{address}\nPress Ctrl-C to stop")
        if opens:
            webbrowser.open(stack.enter_context(_redirect_to(address)))
        forward_suspension()  # the server's threads start the searches
        # Ctrl-C and closing the terminal are the normal ways to stop the server.
        with suppress(KeyboardInterrupt), handle_signals({signal.SIGHUP: signal.default_int_handler}):
            server.serve_forever()


@contextmanager
def _redirect_to(address: str) -> Iterator[str]:
    """Yield the URL of a private file that redirects to `address`: other users can read a browser's arguments."""
    with tempfile.NamedTemporaryFile("w", prefix="quorate-", suffix=".html") as file:
        file.write(f'<!doctype html><meta http-equiv="refresh" content="0;url={html.escape(address)}">')
        file.flush()
        yield Path(file.name).as_uri()


def _list_recorded_parameters(service: ExplorerService, spec: ModelSpec) -> Iterator[str]:
    """Yield as `NAME=VALUE` the parameters that the model would not have without its `--from` trace."""
    protocol, usual = spec.protocol(), replace(spec, begin=None).protocol().parameters
    for name, value in without_derived(type(protocol), protocol.parameters).items():
        if value != usual.get(name):
            yield f"{name}={format_parameter_value(service.capacities.get(name, value))}"


def _create_server(service: ExplorerService, spec: ModelSpec, port: int) -> ExplorerServer:
    named = [spec.model, *(word for candidate in spec.candidates for word in ("--with", candidate))]
    command_line = current_command_line({"begin", "walk", "port", "opens"})
    if spec.begin:  # a walk takes the place of the trace, and needs the parameters that the trace gave
        command_line += "".join(f" -p {shlex.quote(given)}" for given in _list_recorded_parameters(service, spec))
    try:
        return ExplorerServer(service, SearchLauncher(service, named, command_line), command_line, port)
    except OSError as error:
        because = f"{error.strerror}".lower()
        raise ModelError("port", f"cannot listen on port {port}", because=because, instead="omit --port") from error
