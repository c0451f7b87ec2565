"""The explorer's HTTP server. It listens on loopback only and requires a secret token in the URL."""

from __future__ import annotations

import json
import sys
from collections import defaultdict
from collections.abc import Callable
from contextlib import suppress
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from multiprocessing.connection import wait
from secrets import compare_digest, token_urlsafe
from socket import MSG_PEEK
from socketserver import TCPServer
from typing import Any, NamedTuple
from urllib.parse import parse_qsl, quote

from ....models.language import ModelError
from ...loading.model_errors import convert_model_errors, relativize_error
from .page import render_explorer_page
from .searches import SearchLauncher
from .service import ExplorerService

HOST = "127.0.0.1"

HEADERS = {
    "Cache-Control": "no-store",
    "Content-Security-Policy": "frame-ancestors 'none'; base-uri 'none'; form-action 'none'",
    "Cross-Origin-Opener-Policy": "same-origin",
    "Cross-Origin-Resource-Policy": "same-origin",
    "Referrer-Policy": "no-referrer",
    "X-Content-Type-Options": "nosniff",
}
"""Headers that isolate responses from other origins. The page's own policy restricts scripts."""

REFUSAL = """\
This is not the address of the running explorer, which has a new one after each start.
Open the address that `quorate explore` printed. To continue a walk, copy the part after # to that address.
"""


class HttpReply(NamedTuple):
    """An HTTP response. With a `name`, it is sent as a download."""

    content: str
    type: str = "application/json"
    status: HTTPStatus = HTTPStatus.OK
    name: str = ""


Route = Callable[[dict[str, str], Callable[[], bool]], HttpReply]
"""Handler that takes the query and a test for whether the client is still connected. May raise `ModelError`."""


class ExplorerServer(ThreadingHTTPServer):
    """HTTP server for an `ExplorerService`. `command` is the command line shown on the page.

    Raises: `OSError` if the port is in use.
    """

    daemon_threads = True

    def __init__(self, service: ExplorerService, searches: SearchLauncher, command: str, port: int = 0) -> None:
        shown = render_explorer_page(command, service.properties, service.has_messages)
        self.token = token_urlsafe(16)
        self.searches = searches
        self.routes: dict[str, Route] = {
            "": lambda query, is_connected: HttpReply(shown, "text/html"),
            "walk": lambda query, is_connected: _reply_json(service.walk(query["walk"])),
            "here": lambda query, is_connected: _reply_json(service.inspect(query["walk"])),
            "message": lambda query, is_connected: _reply_json(service.advance_to_message(query["walk"])),
            "search": lambda query, is_connected: _reply_json(searches.search(query, is_connected)),
            "keep": lambda query, is_connected: _reply_file(*service.export(query["walk"], query["format"])),
        }
        super().__init__((HOST, port), _Handler)

    def server_bind(self) -> None:
        """Bind the port without the reverse DNS lookup that `HTTPServer` performs."""
        TCPServer.server_bind(self)
        self.server_name, self.server_port = HOST, self.server_address[1]

    @property
    def address(self) -> str:
        """The page's URL. Keep it secret: it allows running any expression of the modelling language."""
        return f"http://{HOST}:{self.server_port}/{self.token}/"

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Report errors other than client disconnections."""
        if not isinstance(sys.exception(), OSError):
            super().handle_error(request, client_address)

    def server_close(self) -> None:
        """Close the socket and stop all running searches."""
        super().server_close()
        self.searches.stop_all()


class _Handler(BaseHTTPRequestHandler):
    server: ExplorerServer

    def do_GET(self) -> None:  # the name that http.server calls
        """Authorise and route a request."""
        path, _, query_string = self.path.partition("?")
        _, token, name = [*path.split("/", 2), "", ""][:3]
        if not self._is_authorised(token):
            self._send(HttpReply(REFUSAL, "text/plain", HTTPStatus.FORBIDDEN))
            return
        route = self.server.routes.get(name)
        query = defaultdict(str, parse_qsl(query_string, keep_blank_values=True))
        self._send(
            _dispatch(route, query, self._is_connected)
            if route
            else _reply_error("there is no such page", HTTPStatus.NOT_FOUND)
        )

    def _is_authorised(self, token: str) -> bool:
        """Check the token, the Host header to prevent DNS rebinding, and that no other site sends the request."""
        here = (f"{HOST}:{self.server.server_port}", f"localhost:{self.server.server_port}")
        if self.headers["Origin"] not in (None, *(f"http://{host}" for host in here)):
            return False
        return self.headers["Host"] in here and compare_digest(token.encode(), self.server.token.encode())

    def _is_connected(self) -> bool:
        readable = wait([self.connection], 0)
        with suppress(OSError):  # it was reset
            return not readable or bool(self.connection.recv(1, MSG_PEEK))
        return False

    def _send(self, reply: HttpReply) -> None:
        content = reply.content.encode()
        headers = {**HEADERS, "Content-Type": f"{reply.type}; charset=utf-8", "Content-Length": str(len(content))}
        if reply.name:
            headers["Content-Disposition"] = f"attachment; filename*=utf-8''{quote(reply.name)}"
        self.send_response(reply.status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, format: str, *args: object) -> None:
        """Suppress request logging."""


def _dispatch(route: Route, query: dict[str, str], is_connected: Callable[[], bool]) -> HttpReply:
    """Call a route. Model and query errors get status 200, so that the page displays them."""
    try:
        with convert_model_errors():
            return route(query, is_connected)
    except ModelError as error:
        return _reply_error(str(relativize_error(error)), HTTPStatus.OK)
    except Exception as failure:
        return _reply_error(f"error[our-fault]: {type(failure).__name__}: {failure}", HTTPStatus.INTERNAL_SERVER_ERROR)


def _reply_error(what: str, status: HTTPStatus) -> HttpReply:
    return HttpReply(json.dumps({"error": what}), status=status)


def _reply_json(content: dict[str, Any]) -> HttpReply:
    return HttpReply(json.dumps(content))


def _reply_file(name: str, content: str) -> HttpReply:
    return HttpReply(content, "application/octet-stream", name=name)
