"""The calls of the web API, its events, and the lines of docs/reference/control-api.md."""

import gzip
import json
import datetime
import re

import api
import case
from api import Client, until
from case import equal, true
from control import Control
from fake_laptop import connect_encoder
from fake_previews import FakePreviews
from lab import ROOT, wait_for

PATIENT = {"timeout_ms": 60000}
FORWARDED = [key for key in api.OPERATIONS if re.match(r"/boxes/|/sources/{id}/(files|uploads)", key[1])]


def each_call():
    return [(method, re.sub(r"{\w+}", "nothing", path)) for method, path in api.OPERATIONS]


def go_well_and_badly(control, boss):
    anna = Client(control.host).sign_in(token=api.token(control, "anna", "operator"))
    for client, method, path, body, status in (
            (anna, "POST", "/undo", {}, 409),
            (anna, "POST", "/undo", {"request": 1}, 404),
            (anna, "POST", "/switch", {"screens": ["tv"], "previous": True}, 409),
            (anna, "POST", "/switch", {"screens": ["seat"], "source": "sat"}, 409),
            (anna, "POST", "/switch", {"screens": ["tv"], "source": "sta"}, 404),
            (anna, "POST", "/switch", {"lines": [{"screen": "tv", "source": name} for name in ("sat", "news")]}, 400),
            (anna, "POST", "/switch", {"screens": ["*"], "source": "sat", **PATIENT}, 200),
            (anna, "PUT", "/salvos/a%2Fb", {"record": ["*"], "ask": True}, 200),
            (anna, "POST", "/undo", PATIENT, 200),
            (anna, "PUT", "/schedules/open", {"salvo": "a/b", "days": ["mon"], "times": ["10:00"], "enabled": False}, 200),
            (anna, "PUT", "/schedules/open", {"salvo": "nothing"}, 404),
            (anna, "PUT", "/schedules/open", {"expect": {"enabled": True}}, 409),
            (anna, "PUT", "/salvos/wall", {"screens": ["tv", "patio"], "source": "sat", "wall": "1x2"}, 200),
            (anna, "PUT", "/schedules/open", {"salvo": "wall", "date": str(datetime.date.today() + datetime.timedelta(9)), "enabled": True}, 200),
            *((anna, "POST", f"/schedules/open/{action}", body, status) for action in ("delay", "skip", "restore")
              for body, status in (({"screens": ["tv"]}, 409), ({}, 200))),
            (anna, "PUT", f"/exceptions/{datetime.date.today() + datetime.timedelta(9)}", {"name": "Final", "changes": [{"schedule": "open", "times": ["12:00"]}]}, 200),
            (anna, "PUT", "/exceptions/nothing", {}, 404),
            (anna, "GET", "/week?room=nothing", None, 404),
            *((anna, *call.format(datetime.date.today() + datetime.timedelta(9)).split(), None, 200)
              for call in ("GET /week?date={}", "GET /exceptions", "GET /exceptions/{}", "GET /schedules/open", "DELETE /exceptions/{}")),
            *((anna, *call.split(), None, 200) for call in ("GET /upcoming", "GET /schedules", "GET /schedules/open", "DELETE /schedules/open")),
            (boss, "GET", "/alerts", None, 200),
            (boss, "POST", "/alerts/test", {}, 200),
            (boss, "POST", "/alerts/test", {"channel": "mail"}, 404),
            (boss, "PUT", "/alerts/webhook", {"url": "https://chat.example/hook", "format": "slack"}, 200),
            (boss, "PUT", "/alerts/mail", {"host": "mail.example", "from": "a@bar.example", "to": ["b@bar.example"]}, 200),
            (boss, "PUT", "/alerts/heartbeat", {"url": "https://ping.example/check"}, 200),
            (boss, "GET", "/alerts", None, 200),
            *((boss, "DELETE", f"/alerts/{channel}", None, status) for channel in ("webhook", "mail", "heartbeat") for status in (200, 404)),
            (boss, "PUT", "/accounts/owner", {"role": "admin", "password": "the owner's own"}, 200),
            (boss, "POST", "/box-file", None, 200),
            (boss, "POST", "/clock", {"time": 2_000_000_000, "dry": True}, 200),
            (boss, "POST", "/clock", {"time": 1}, 409),
            (boss, "POST", "/boxes", {"code": "7KQ2-M9XD-4TFB", "replaces": "nothing"}, 404),
            (boss, "POST", "/boxes", {"code": "7KQ2-M9XD-4TFB", "name": "Lobby"}, 409),
            (boss, "POST", "/key-rotation", None, 200),  # adoptions are refused until it ends
            (boss, "PUT", "/silences/sat", {"minutes": 5, "reason": "new dish"}, 200),
            (boss, "PUT", "/silences/nothing", {}, 404),
            (boss, "GET", "/alerts", None, 200),
            (boss, "DELETE", "/silences/sat", None, 200),
            (boss, "POST", "/impact", {"edits": [{"method": "DELETE", "path": "/salvos/a%2Fb"}]}, 200),
            (anna, "POST", "/identify", {}, 200),
            (anna, "PUT", "/locks", {"screens": ["tv"], "reason": "the final"}, 200),
            (boss, "PUT", "/locks", {"screens": ["tv"]}, 409),
            (boss, "POST", "/salvos/a%2Fb/run", {}, 409),
            (boss, "POST", "/salvos/a%2Fb/run", {"partial": True, **PATIENT}, 200),
            (boss, "DELETE", "/locks/tv", None, 400),
            (boss, "DELETE", "/locks/tv?reason=closing%20time", None, 200),
            (boss, "PUT", "/locks", {"screens": ["tv"], "minutes": 30.0}, 200),
            (anna, "DELETE", "/locks/tv", None, 409),
            (boss, "PUT", "/rooms/Den", {"screens": ["seat"]}, 200),
            *((boss, "PUT", "/walls/Main", {"layout": "1x2", "screens": ["tv", other]}, status)
              for other, status in (("seat", 409), ("nothing", 404), ("patio", 200))),
            *((boss, method, "/walls/Main", None, 200) for method in ("GET", "DELETE")),
            (boss, "PUT", "/screens/tv", {"name": "<b>\u202e\"TV\""}, 200),
            (boss, "PUT", "/screens/tv", {"name": "TV\n\nevent: missed"}, 400),
            (boss, "PUT", "/screens/tv", {"replaces": "seat"}, 409),
            *((boss, "GET", path, None, 200) for path in ("/screens/tv", "/sources/sat")),
            *((boss, "GET", path, None, 404) for path in ("/screens/sat", "/sources/tv")),
            (anna, "PUT", "/sources/sat", {"note": "Rovers v United"}, 200),
            (boss, "PUT", "/devices", {"devices": [{"id": "tv", "role": "screen", "room": "Bar"}]}, 200),
            (boss, "PUT", "/site", {"name": "The Crown"}, 200),
            (boss, "PUT", "/sources/sat", {"belongs": "news"}, 409),
            (boss, "PUT", "/accounts/den", {"role": "viewer", "token": True}, 200),
            (boss, "PUT", "/accounts/den", {"rooms": ["nothing"]}, 404),
            *((boss, "PUT", path, {"expect": {"name": "Other"}}, 409)
              for path in ("/salvos/wall", "/rooms/Den", "/accounts/den", "/site", "/alerts/webhook", "/alerts/mail", "/alerts/heartbeat",
                           "/exceptions/2030-01-01")),
            (boss, "PUT", "/salvos/other", {"record": ["nothing"]}, 404),
            (boss, "GET", "/log?screen=nothing", None, 404),
            *((boss, *call.split(), {"screens": ["nothing"]}, 404) for call in ("POST /identify", "PUT /locks", "PUT /rooms/Den")),
            *((boss, "GET", path, None, 200) for path in ("/state", "/state?all", "/accounts", "/log", "/metrics")),
            *((boss, method, path, None, 200) for method in ("GET", "DELETE") for path in ("/rooms/Den", "/salvos/a%2Fb", "/accounts/den")),
            *((boss, method, path, None, 404) for method, path in each_call() if "nothing" in path and method != "PUT"),
            *((boss, *call.split(), None, 404) for call in ("PUT /screens/nothing", "PUT /sources/nothing", "PATCH /state", "GET /")),
            *((boss, "PUT", path, None, 404)
              for path in ("/boxes/a/nodes/b", "/boxes/a/uploads/b?offset=0", "/sources/sat/files", "/sources/sat/files/a", "/sources/sat/uploads/a?offset=0")),
            (anna, "DELETE", "/session", None, 200)):
        client.call(method, path, body, status)
    password = {"password": "the owner's own"}
    owner = Client(control.host).sign_in(name="owner", **password)
    archive = owner.call("POST", "/archive", password)["path"]
    for path in (archive, f"{archive}/progress"):
        owner.call("GET", path)
    owner.call("PUT", "/recovery-code", {"code": owner.call("POST", "/recovery-code", password)["code"]})
    owner.call("DELETE", "/reminders/no-copy")
    true("line 1, column 18: extra comma" in boss.call("POST", "/switch", '{"screens": ["a",]}', 400)["text"], "place and cause")


def get_a_preview(lab, control, boss):
    FakePreviews(control.host).start()
    case.encoder(lab, "camera", media={"group": "239.10.0.1", "port": 5004})
    wait_for("a preview", lambda: isinstance(boss.call("GET", "/sources/camera/preview", status=None), bytes))


def present(control, boss):
    path = "/sources/news/presentation"
    with connect_encoder(control, b"news"):
        wait_for("the encoder", lambda: "laptop" in control.devices()["news"])
        number = boss.call("POST", path, {})["presentation"]
        boss.call("PUT", f"{path}/{number}?offset=0", b"x")
        boss.call("PUT", f"{path}/{'9' * 999}", None, 404)
        boss.call("POST", path, {}, 409)
        boss.call("POST", "/switch", {"screens": ["tv"], "source": "news", **PATIENT})
        Client(control.host, api.token(control, "sam", "staff")).call("DELETE", path, None, 409)  # boss has locked tv
        boss.call("DELETE", path)


def check_compression(client):
    def get(path, codings):
        response = client.send("GET", path, Accept_Encoding=codings).getresponse()
        return [response.headers[name] for name in ("Content-Encoding", "Vary", "Cache-Control")], response.read()

    for path in ("/page.js", "/page.css"):
        plain = get(path, None)
        equal(plain[0], [None, "Accept-Encoding", "no-store"], f"the headers of the plain {path}")
        for codings in ("br", "br, gzip;q=0", "gzip; q=0.0, deflate"):
            true(get(path, codings) == plain, f"{path} is plain for {codings}")
        for codings in ("gzip, deflate, br", "br;q=0, gzip;q=0.5"):
            headers, body = get(path, codings)
            equal(headers, ["gzip", "Accept-Encoding", "no-store"], f"the headers of {path} for {codings}")
            true(gzip.decompress(body) == plain[1], f"{path} has the same content")
            equal(body[3:8], bytes(5), "the name and time in the header, which would differ between builds")
        equal(client.send("GET", path + ".gz").getresponse().status, 404, f"{path}.gz")
    equal(get("/api/v1/state", "gzip")[0][0], None, "the coding of a response of the API")


def test_every_call_gives_every_status_of_the_openapi_document(lab):
    control = api.bar(lab)
    boss, stranger = Client(control.host, api.token(control)), Client(control.host)
    check_compression(boss)
    equal(stranger.send("GET", "/api/v1/openapi.json").getresponse().read(), api.OPENAPI.read_bytes(), "the document")
    stream = boss.call("GET", "/events")
    go_well_and_badly(control, boss)
    get_a_preview(lab, control, boss)
    present(control, boss)
    until(stream, account={"id": "den", "name": "den", "gone": True})
    for method, path in each_call():
        stranger.call(method, path, {"token": "0" * 32}, 401)
        boss.call(method, path + "?surplus=1" * ("/uploads/" in path), {"surplus": 1}, 400)  # a piece has its members in the query
        boss.call(method, path, None, 403, Origin="http://evil.example")
        boss.call(method, path, None, 413, Content_Length="100000000")
        boss.call(method, path, None, 421, Host="evil.example")
    for method, path in each_call():
        unfinished = [boss.send("POST", "/api/v1/undo", Content_Length="1000000") for _ in range(20)]
        wait_for("it has enough of these", lambda: boss.call(method, path, {"surplus": 1}, None)["error"] == "wait")
        true(int(boss.response.headers["Retry-After"]) > 0, "when to try again")
        for connection in unfinished:
            connection.close()
    control.process.kill()
    control.database.write_bytes(b"damaged" * 1000)
    control.start().process.wait_log("http: listening")
    for method, path in each_call():
        true("control.db" not in boss.call(method, path, None, 503)["text"], "a stranger learns no path")
    equal({(*key, int(status)) for key, operation in api.OPERATIONS.items() for status in operation["responses"]} - Client.seen,
          {("POST", "/boxes", 200), *((*key, status) for key in FORWARDED for status in (200, 409))}, "what needs a box")


def test_the_document_has_the_calls_and_members_that_the_core_takes(lab):
    control = Control(lab.host("office")).start()
    boss = Client(control.host, api.token(control))
    rows = re.findall(r'{"([A-Z]+)", "/?(.*?)"', (api.OPENAPI.parent / "core/api.c").read_text())
    equal({(method, "/" + path.replace("#", "nothing")) for method, path in rows} - set(each_call()), {("POST", "/link")}, "root's own")
    for call, operation in zip(each_call(), api.OPERATIONS.values()):
        if operation["operationId"] in ("putPiece", "putUpdatePiece", "putBatch"):  # its members are in the query
            call, operation = (call[0], call[1] + "?surplus=1"), {"parameters": operation["parameters"]}
        names = (operation["requestBody"]["content"]["application/json"]["schema"]["properties"] if "requestBody" in operation
                 else [parameter["name"] for parameter in operation.get("parameters", [{"name": "none"}])])
        equal(set(boss.call(*call, {"surplus": 1}, 400)["text"].split("valid fields: ")[1].split(", ")), set(names or ["none"]), call)


def test_a_stream_continues_from_a_state_or_says_what_it_missed(lab):
    control = api.bar(lab)
    boss = Client(control.host, api.token(control))
    after = boss.call("GET", "/state")["event"]
    control.call("PUT", "/rooms/Den", {})
    stream = boss.call("GET", f"/events?after={after}")
    equal(next(stream)["type"], "beat", "the first")
    made = until(stream, what="room")
    control.call("DELETE", "/rooms/Terrace")
    equal(until(stream, what="room")["room"]["id"], "Terrace", "the next")
    for wrong in ("x", "0-1", made["event"] + "0000", after):  # the last is from before something has gone
        until(boss.call("GET", "/events", Last_Event_ID=wrong), type="missed", missed=None)
    after = boss.call("GET", "/state")["event"]
    for _ in range(40):
        control.call("PUT", "/salvos/long", {"lines": [{"screen": "tv", "source": "sat"}] * 1000})
    true(until(boss.call("GET", f"/events?after={after}"), type="missed")["missed"] >= 80, "how many")


def test_no_state_is_older_than_what_256_streams_were_told(lab):
    control = api.bar(lab)
    boss = Client(control.host, api.token(control))
    streams = [boss.send("GET", "/api/v1/events").getresponse() for _ in range(256)]
    for source in ("sat", "news") * 10:
        asked = boss.send("POST", "/api/v1/switch", {"screens": ["tv"], "source": source, **PATIENT})
        for number, stream in enumerate(streams):
            told = json.loads(next(line for line in stream if f'"shows":"{source}"'.encode() in line)[6:])
            if number == 0:
                state = boss.call("GET", "/state")
                equal([screen["shows"] for screen in state["screens"] if screen["id"] == "tv"], [source], "the state")
                true(int(state["event"].split("-")[1]) >= int(told["event"].split("-")[1]), "its event")
        equal(asked.getresponse().status, 200, "the switch")


def test_the_lines_of_the_guide_do_what_it_says(lab):
    control = api.bar(lab)
    guide = (ROOT / "docs/reference/control-api.md").read_text()
    start = re.search(r"^    (API=.*)", guide, re.M)[1].replace("https://10.0.9.5", "http://127.0.0.1")  # start.py uses TLS
    lines = re.findall(r"^    # .*: (.*)\n    (curl .*)", guide, re.M)
    env = {"TOKEN": re.search(r"once\): (\w+)", control.yoke("account", "bridge", "--role", "operator", "--token").out)[1], "no_proxy": "*"}
    equal(len(lines), 11, "lines")
    for number, (wanted, line) in enumerate(lines):
        running = control.host.spawn(f"curl-{number}", ["sh", "-c", f"{start}; exec {line} --silent"], env)
        wait_for(f"{wanted} from {line}", lambda: wanted in running.log())
        running.kill()
