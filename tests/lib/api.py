"""A client of control's web API. It holds every answer and event against the OpenAPI document."""

import http.client
import json
import re
import socket
import sys

import case
import contract
from contract import OPENAPI
from control import Control
from lab import DEADLINE_S

sys.path.append("/usr/lib/python3/dist-packages")  # Debian's, also where python3 is another
import jsonschema  # noqa: E402

PORT = 9755
# For clients the document allows more members; the server may have none that it does not name.
DOCUMENT = json.loads(OPENAPI.read_text(), object_hook=lambda part: {**part, "additionalProperties": False} if "properties" in part else part)
OPERATIONS = {(method.upper(), path): operation for path, item in DOCUMENT["paths"].items()
              for method, operation in item.items() if "responses" in operation}


def hold(value, schema):
    jsonschema.Draft202012Validator({**schema, "components": DOCUMENT["components"]}).validate(value)
    return value


def received(text, schema):
    value = hold(json.loads(text), schema)
    contract.check(value, schema)
    return value


def named(schema):
    return {"$ref": f"#/components/schemas/{schema}"}


def bar(lab, env=None, **http):
    """Control, with tv in the room Bar, patio in Terrace, the USB port seat, and the sources sat and news."""
    control = Control(lab.host("office"), http=http).start(env)
    host = lab.host("rack")
    case.decoder(lab, "tv", host)
    case.decoder(lab, "patio", host)
    case.decoder(lab, "seat", host, kind="usb")
    for name in ("sat", "news"):
        case.encoder(lab, name, host, media={"of": name})
    control.wait_heard("tv", "patio", "seat", "sat", "news")
    control.offer("sat", "news")
    control.call("PUT", "/rooms/Bar", {"screens": ["tv"]})
    control.call("PUT", "/rooms/Terrace", {"screens": ["patio"]})
    return control


def token(control, account="boss", role="admin", rooms=None):
    return control.link(account, role, rooms).split("#token=")[1]


class Client:
    seen = set()  # (method, path of the document, status), of all clients

    def __init__(self, host, bearer=None, address="127.0.0.1", tls=None, source="", port=PORT):
        self.host, self.address, self.tls, self.source, self.port = host, address, tls, source, port
        self.headers = {"Content-Type": "application/json", "Authorization": bearer and f"Bearer {bearer}"}
        self.response = None  # the last

    def connect(self):
        with self.host.entered():
            sock = socket.create_connection((self.address, self.port), 2 * DEADLINE_S, (self.source, 0))
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)  # as browsers do; a body would wait 40 ms
        return self.tls.wrap_socket(sock, server_hostname=self.address) if self.tls else sock

    def send(self, method, target, body=None, **headers):
        """Gives the connection. A header has _ for -; None leaves it out."""
        connection = http.client.HTTPConnection(self.address, self.port)
        connection.sock = self.connect()
        headers = {**self.headers, **{name.replace("_", "-"): value for name, value in headers.items()}}
        connection.request(method, target, json.dumps(body) if isinstance(body, dict) else body,
                           {name: value for name, value in headers.items() if value is not None})
        return connection

    def call(self, method, path, body=None, status=200, **headers):
        """Gives the answer; of /events, an iterator. `status` None: any."""
        self.response = response = self.send(method, path if path.startswith("/metrics") else f"/api/v1{path}", body, **headers).getresponse()
        kind = response.headers.get_content_type()
        answer = events(response) if kind == "text/event-stream" else response.read() if kind in ("image/jpeg", "application/x-tar", "application/octet-stream") else response.read().decode()
        case.true(status in (None, response.status), f"{method} {path} {headers}: {response.status} {answer}")
        key = next((key for key in OPERATIONS if key[0] == method and re.fullmatch(re.sub(r"{\w+}", "[^/]+", key[1]), path.split("?")[0])), None)
        if key:
            described = OPERATIONS[key]["responses"][str(response.status)]
            Client.seen.add((*key, response.status))
        if response.status != 200:
            error = received(answer, named("Error"))
            case.true(error["error"] in DOCUMENT["components"]["responses"][str(response.status)]["description"], error)
            return error
        if isinstance(body, dict):
            hold(body, OPERATIONS[key]["requestBody"]["content"]["application/json"]["schema"])
        schema = described["content"][kind]["schema"]
        return received(answer, schema) if kind == "application/json" else answer

    def sign_in(self, **body):
        """From now on it calls as the page does."""
        self.call("POST", "/session", body)
        self.headers.update(Cookie=self.response.headers["Set-Cookie"].split(";")[0],
                            Origin=f"{'https' if self.tls else 'http'}://{self.address}:{self.port}")
        return self


def events(response):
    """Until the stream ends; a test that waits for nothing but beats fails."""
    beats = 0
    for line in response:
        if line.startswith(b"data: "):
            event = received(line[6:], named("Event"))
            beats = beats + 1 if event["type"] == "beat" else 0
            case.true(beats < DEADLINE_S, "the stream has only beats")
            yield event


def until(stream, **members):
    return next(event for event in stream if members.items() <= event.items())
