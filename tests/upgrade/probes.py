"""Lists the public surface of the programs under test by using them. Each probe returns a Surface."""

import json
import re

import case
import history
import panel
import pcap
import web
from compare import Surface, members, stable
from installation import NODES, PASSWORD, PATIENT, TELEMETRY_PORT, Installation, populate, start_site, wait_online
from lab import wait_for
from readers import restore, without_problems
from webclient import CONTROL_PORT, WebClient

SNOOPER_PORT = 9760
SAMPLE_VALUES = {
    "add --output": "uinput",
    "--group": "239.1.2.3",
    "--interface": "eth0",
    "--http-name": "host.example",
    "--mpv": "a=b",
    "--wall": "2x2",
    "alert --for": "16m",
}
# Commands that need no running node.
OFFLINE_COMMANDS = (
    "--version",
    "help",
    "-h",
    "list -h",
    "no-such-verb",
    "list --no-such-flag --help",
    "pair",
    "join no-token",
    "keygen",
    "invite",
    "version --json --psk-file /etc/yoke/site.psk",
    "version --psk-file /etc/yoke/unsafe.psk",
    "list --for 0.1 --json",
    "agent --config /etc/yoke/none.json",
    "agent --config /etc/yoke/tv-1.json --commission",
    "switch tv-1 --off",
    "control --link",
    "control --backup /var/lib/backup.db",
    "remove camera --dry-run",
    "remove camera",
    "remove nobody",
    "unpair tv-1 --timeout 0.1 --json",
    "snoop --check --rules --json",
    "snoop --read /var/lib/none.pcap",
    "snoop --read /var/lib/recording.pcap --check --json",
    "snoop --read /var/lib/recording.pcap --topology json",
    "snoop --read /var/lib/recording.pcap --json",
    "snoop --read /var/lib/recording.pcap --history --json",
    "snoop --read /etc/yoke/malformed.pcap --port 9753 --group 239.121.111.107 --check --json",
)
LIVE_COMMANDS = (
    "list",
    "log",
    "why tv-1",
    "identify tv-1",
    "switch tv-1 --to news --dry",
    "switch tv-1 --to news",
    "undo",
    "switch tv-2 --off",
    "switch tv-1 --to nothing",
    "salvo --record late tv-1",
    "salvo --list",
    "salvo late",
    "salvo late --remove",
    "lock tv-1 --minutes 5 --reason test",
    "lock tv-1 --end",
    "account",
    "account till --role viewer --rooms Bar --token",
    "account till --remove",
    "pair tv-1 news --wait active",
    "unpair tv-1 --wait idle",
    "pair tv-1 tv-2 sat",
    "pair tv-1 kvm",
)
CALLS = (
    ("GET", "/state", None),
    ("GET", "/log?limit=100&since=0", None),
    ("GET", "/log?screen=tv-1&account=boss&limit=1", None),
    ("POST", "/switch", {"screens": ["room:Bar"], "source": "news", "partial": True, "dry": True}),
    ("POST", "/switch", {"lines": [{"screen": "tv-1", "previous": True}], **PATIENT}),
    ("POST", "/undo", PATIENT),
    ("POST", "/switch", {"screens": ["tv-2"], "source": "sat"}),
    ("POST", "/switch", {"screens": ["tv-9"], "source": "sat"}),
    ("POST", "/switch", {"screens": ["tv-1"], "source": "kvm"}),
    ("POST", "/switch", {"screens": 1}),
    ("POST", "/identify", {"screens": ["tv-1"]}),
    ("POST", "/link", {}),
    ("PUT", "/locks", {"screens": ["tv-1"], "minutes": 5, "reason": "test"}),
    ("DELETE", "/locks/tv-1", None),
    ("DELETE", "/locks/tv-2", None),
    ("PUT", "/salvos/late", {"record": ["tv-1"], "ask": True}),
    ("GET", "/salvos/late", None),
    ("POST", "/salvos/late/run", PATIENT),
    ("DELETE", "/salvos/late", None),
    ("PUT", "/rooms/Bar", {"name": "Pub"}),
    ("GET", "/rooms/Pub", None),
    ("PUT", "/screens/tv-1", {"note": "new"}),
    ("PUT", "/sources/news", {"everywhere": True}),
    ("GET", "/accounts", None),
    ("GET", "/accounts/anna", None),
    ("PUT", "/accounts/guest", {"token": True}),
    ("DELETE", "/accounts/guest", None),
    ("DELETE", "/rooms/Pub", None),
)
LINES = (
    "PING",
    "STATUS 1",
    "ROUTE 1 2",
    "STATUS tv-1",
    "ROUTE 1 0",
    'ROUTE "Über the bar" sat',
    "ROUTE 2 1",
    "ROUTE 3 1",
    "ROUTE 9 1",
    "SALVO late",
    "LOCK 1 5",
    "UNLOCK 1",
    "NONSENSE",
    "2*1!",
    "9*1!",
    "1*9!",
    "1*2!",
    "WATCH",
)


def running_site(lab):
    box = Installation(lab)
    box.run("keygen")
    admin = start_site(box)
    anna = populate(box, admin)
    # Releases that give their sources a colour do so after a delay.
    wait_for(
        "the sources' colours",
        lambda: all(one.get("colour", 0) is not None for one in admin.call("GET", "/state")["sources"]),
    )
    return box, admin, anna


def add_command(surface, box, line):
    result = box.attempt(line)
    surface.add(f"yoke {line}", f"exit {result.exit}")
    for value in result.json() if "json" in line.replace("--", "").split() else ():
        if value.get("what") == "problem" and "--problems" not in line:
            continue
        if value["type"] == "log" and "--problems" not in line:
            value["rows"] = without_problems(value["rows"])
        # On a busy machine these may be null, so their types are not recorded.
        surface.add_json(f"yoke {line}", value | dict.fromkeys(value.keys() & {"state", "reason", "next"}))


def add_verb(surface, box, verb):
    """A flag counts when the help lists it and the parser accepts it."""
    text = box.run(f"{verb} --help").out
    flags = []
    for flag, value in re.findall(r"^  (--?[a-z0-9-]+)( [A-Z\[]\S*)?", text, re.MULTILINE):
        choices = (
            box.run(f"complete -- {verb} {flag} ''").out.split()
            if flag in ("--wait", "--role", "--topology", "--log-level")
            else []
        )
        surface.add(
            f"yoke {verb}: flags", flag + (" VALUE" if value else ""), *(f"{flag} {choice}" for choice in choices)
        )
        if flag != "--help":
            sample = SAMPLE_VALUES.get(f"{verb} {flag}") or SAMPLE_VALUES.get(flag, "16")
            flags += [f"{flag} {word}" for word in choices or [sample if value else ""]]
    box.run(f"{verb} {' '.join(flags)} --help")
    surface.add(f"yoke {verb}: documented exit codes", *re.findall(r"^  (\d+)  ", text, re.MULTILINE))


def commands(lab):
    surface, box = Surface(), restore(lab, history.folder("0.1.0"))
    verbs = [*re.findall(r"^  ([a-z]+) ", box.run("--help").out, re.MULTILINE), "complete"]
    surface.add("yoke: verbs", *verbs)
    surface.add("yoke add: kinds", *box.run("complete -- add ''").out.split())
    for verb in verbs:
        add_verb(surface, box, verb)
    box.write("unsafe.psk", b"readable by everybody")
    box.write("malformed.pcap", pcap.pcap([(1, pcap.udp(b"not a frame"))]))
    for line in OFFLINE_COMMANDS:
        add_command(surface, box, line)
    return surface


def tools(lab):
    surface = Surface()
    box, admin, _ = running_site(lab)
    for line in LIVE_COMMANDS:
        wait_online(admin, set(NODES) - {"tv-3"})
        add_command(surface, box, f"{line} --json")
    box.stop_control()
    return surface


def add_route(surface, server, client, method, target, body=None):
    add_answer(
        surface,
        f"{server}: {method} {target}" + (f" {json.dumps(body)}" if body else ""),
        client.request(method, target, body),
    )


def add_answer(surface, subject, response):
    """Returns its JSON object, or an empty one."""
    kind, text, answer = response.headers.get_content_type(), response.read().decode(errors="replace"), {}
    surface.add(subject, f"status {response.status}", kind)
    if subject.endswith(" /metrics"):
        surface.add(subject, *re.findall(r"^# TYPE (.*)", text, re.MULTILINE))
        for name, labels in re.findall(r"^(\w+){(.*)}", text, re.MULTILINE):
            surface.add(subject, *(f"{name}{{{label}}}" for label in re.findall(r'(\w+)="', labels)))
    elif kind == "application/json":
        answer = json.loads(text)
        # Which events are the newest depends on timing. The recording covers their details.
        for name in answer.keys() & {"events", "notable_events"}:
            answer[name] = stable(answer[name], {"detail", "node", "operation"})
        if answer.get("type") == "log" and "problems=true" not in subject:
            answer["rows"] = without_problems(answer["rows"])
        surface.add(
            subject, *members(answer), *(f"{name}={answer[name]}" for name in ("v", "type", "error") if name in answer)
        )
    return answer


def add_events(surface, server, stream, wanted):
    """Reads the stream until each wanted event, or kind of change, has come."""
    pending = set(wanted)

    def read():
        event, _, data = next(stream)
        if (what := data.get("what", event)) in pending:
            pending.remove(what)
            # Only the names: which members are null depends on timing.
            surface.add(f"{server}: GET /api/v1/events, {what}", f"event={event}", *data)
        return not pending

    wait_for(f"events of {server}", read, explain=lambda: f"missing: {pending}")
    stream.close()


def schema_items(node, path=""):
    """Yields the members and enumerated values of a part of the OpenAPI document."""
    if isinstance(node, list):
        for item in node:
            yield from schema_items(item, path)
    elif isinstance(node, dict):
        yield from (f"{path}={word}" for word in node.get("enum", ()))
        for name, schema in node.get("properties", {}).items():
            member = f"{path}.{name}".lstrip(".")
            yield member
            yield from schema_items(schema, member)
        yield from schema_items([part for name, part in node.items() if name != "properties"], path)


def add_openapi(surface, document):
    for path, item in document["paths"].items():
        for method in sorted(item.keys() & {"get", "put", "post", "delete"}):
            operation = item[method]
            surface.add(
                f"OpenAPI: {method.upper()} {path}",
                *operation["responses"],
                *schema_items(operation.get("requestBody")),
                *(f"?{one['name']}" for one in operation.get("parameters", ()) if one.get("in") == "query"),
            )
    for name, schema in document["components"]["schemas"].items():
        surface.add(f"OpenAPI: {name}", *schema_items(schema))


def api(lab):
    surface = Surface()
    box, admin, anna = running_site(lab)
    stream = web.Stream(box.host, CONTROL_PORT, headers=["Host: localhost", f"Authorization: Bearer {admin.token}"])
    for target in ("/", "/metrics", "/manifest.json"):
        add_route(surface, "control", admin, "GET", target)
    for method, path, body in CALLS:
        add_route(surface, "control", admin, method, f"/api/v1{path}", body)
    add_events(surface, "control", stream, ("beat", "screen", "source", "room", "salvo", "lock", "switch"))
    add_route(surface, "control", anna, "DELETE", "/api/v1/session")
    add_route(surface, "control, signed out", anna, "GET", "/api/v1/state")
    add_route(
        surface,
        "control",
        box.client(),
        "POST",
        "/api/v1/session",
        {"name": "anna", "password": PASSWORD, "panel": "Till"},
    )
    add_openapi(surface, admin.call("GET", "/openapi.json"))
    box.stop_control()
    return surface


def monitoring(lab):
    surface, box = Surface(), Installation(lab)
    box.run("keygen")
    process = box.spawn(f"snoop -q --http {SNOOPER_PORT}", f":{SNOOPER_PORT}")
    stream, snooper = web.Stream(box.host, SNOOPER_PORT), WebClient(box.host, SNOOPER_PORT)
    admin = start_site(box)
    box.run("pair tv-1 sat --wait active")
    wait_for(
        "the snooper sees the pairing",
        lambda: any(one["outcome"] == "active" for one in snooper.call("GET", "/state")["operations"]),
    )
    wait_online(admin, NODES)
    add_events(surface, "snooper", stream, ("beat", "node-new", "operation"))
    add_route(surface, "snooper", snooper, "GET", "/")
    for server, client in (("snooper", snooper), ("agent", WebClient(box.host, TELEMETRY_PORT))):
        for target in ("/api/v1/state", "/metrics"):
            add_route(surface, server, client, "GET", target)
    add_route(surface, "control", admin, "GET", "/api/v1/state?all")
    surface.add_json("agent: status socket", stable(box.agents["tv-1"].status(), {"heard"}))
    case.equal(process.end(), 0, "exit status of the snooper")
    box.stop_control()
    return surface


def add_videohub(surface, box):
    hub = panel.Hub(box.host, "127.0.0.1")
    for block in hub.until("END PRELUDE:"):
        header, *items = block.split("\n")
        surface.add(f"videohub: on connect, {header}", "sent", *items)
    for header in (panel.INPUTS, panel.OUTPUTS, panel.LOCKS, panel.ROUTING, "CONFIGURATION:"):
        surface.add(f"videohub: {header}", *hub.ask(header))
    for request in (("PING:",), (panel.ROUTING, "99 0")):
        hub.request(*request)
        surface.add(
            f"videohub: {' '.join(request)}", next(block for block in iter(hub.next, None) if block in ("ACK", "NAK"))
        )
    for header, item, result in (
        (panel.ROUTING, "0 2", "2"),
        (panel.LOCKS, "0 O", "O"),
        (panel.LOCKS, "0 F", "U"),
        (panel.LOCKS, "0 O", "O"),
        (panel.LOCKS, "0 U", "U"),
    ):
        hub.request(header, item).until("ACK")
        while hub.items[header][0] != result:
            hub.next()
        surface.add(f"videohub: {header} {item}", f"0 {hub.items[header][0]}")


def add_lines(surface, client, lines):
    for line in lines:
        answer = client.send(line if line.endswith("!") else f"{line}\r\n").next()
        if answer.startswith("ERR"):
            answer = re.sub(r"\d+$", "NUMBER", re.sub(r'".*"', '"TEXT"', answer))
        surface.add(f"line: {line}", answer)


def panels(lab):
    surface = Surface()
    box, admin, _ = running_site(lab)
    admin.call("PUT", "/salvos/late", {"record": ["tv-1"]})
    wait_for("the panel ports open", lambda: all(one["open"] for one in admin.call("GET", "/state")["surfaces"]))
    add_videohub(surface, box)
    client = panel.Line(box.host, "127.0.0.1")
    add_lines(surface, client, LINES)
    surface.add("line: WATCH", client.next())
    box.stop_control()
    return surface


PROBES = (commands, tools, api, monitoring, panels)
