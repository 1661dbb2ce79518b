"""An HTTP client that, unlike tests/lib/api.py, does not depend on the current OpenAPI document."""

import http.client
import json
import socket
import ssl

import case
import web
from lab import DEADLINE_S, wait_for

CONTROL_PORT = 9755


class WebClient:
    scheme, address = "http", "127.0.0.1"

    def __init__(self, host, port=CONTROL_PORT, *, token=None, cookie=None):
        self.host, self.port, self.token, self.cookie = host, port, token, cookie

    def try_connect(self):
        try:
            return web.connect(self.host, self.port)
        except ConnectionRefusedError:  # the server is still starting
            return None

    def request(self, method, target, body=None):
        """Returns the unread response. A body of bytes is a piece of an upload."""
        is_piece = isinstance(body, bytes)
        headers = {
            "Content-Type": "application/octet-stream" if is_piece else "application/json",
            "Origin": f"{self.scheme}://{self.address}:{self.port}",
            "Authorization": self.token and f"Bearer {self.token}",
            "Cookie": self.cookie,
        }
        connection = http.client.HTTPConnection(self.address, self.port)
        connection.sock = wait_for(f"port {self.port} is open", self.try_connect)
        connection.request(
            method,
            target,
            body if body is None or is_piece else json.dumps(body),
            {name: value for name, value in headers.items() if value},
        )
        return connection.getresponse()

    def call(self, method, path, body=None):
        """An API call that must succeed."""
        response = self.request(method, f"/api/v1{path}", body)
        answer = json.load(response)
        case.equal(response.status, 200, f"{method} {path}: {answer}")
        if cookie := response.headers["Set-Cookie"]:
            self.cookie = cookie.split(";")[0]
        return answer

    def sign_in(self, **credentials):
        return self.call("POST", "/session", credentials)


class TlsClient(WebClient):
    """For the web UI or the setup page of a box. It accepts any certificate."""

    scheme = "https"

    def __init__(self, host, address, port=CONTROL_PORT, **secret):
        super().__init__(host, port, **secret)
        self.address = address

    def try_connect(self):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        try:
            with self.host.entered():
                return context.wrap_socket(socket.create_connection((self.address, self.port), 6 * DEADLINE_S))
        except ConnectionRefusedError:
            return None
