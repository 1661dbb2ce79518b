"""An HTTP client that, unlike tests/lib/api.py, does not depend on the current OpenAPI document."""

import http.client
import json

import case
import web
from lab import wait_for

CONTROL_PORT = 9755


class WebClient:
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
        headers = {"Content-Type": "application/octet-stream" if is_piece else "application/json", "Origin": f"http://127.0.0.1:{self.port}",
                   "Authorization": self.token and f"Bearer {self.token}", "Cookie": self.cookie}
        connection = http.client.HTTPConnection("127.0.0.1", self.port)
        connection.sock = wait_for(f"port {self.port} is open", self.try_connect)
        connection.request(method, target, body if body is None or is_piece else json.dumps(body),
                           {name: value for name, value in headers.items() if value})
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
