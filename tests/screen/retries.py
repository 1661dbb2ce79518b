"""Retries slow down for refusals and for processes that cannot start, but not for a stream that is missing."""

import email.utils
import itertools
import pathlib
import time

import case
from encoding import MEDIA, need_encoder, source
from http_tuner_sim import CHANNELS, frames_of
from lab import wait_for
from media_addresses import Listener, answer, trust
from media_http import HLS, playlist, start
from page_servers import Site, WebService
from relay import Relay, steps
from screen import Screen
from servers import H264, RATE, VIDEO, WebServer, ffmpeg, make_certificate
from tv_channels import tune

ASKED_S = 8


class Refusal:
    """A route that records when it refuses. The first requests get the bodies in `first`."""

    def __init__(self, status, retry_after=None, first=()):
        self.status, self.retry_after, self.first, self.times = status, retry_after, list(first), []

    def __call__(self, request):
        if self.first:
            request.stream([self.first.pop()])
            return
        self.times.append(time.monotonic())
        request.stream([], self.status, **({"retry_after": self.retry_after()} if self.retry_after else {}))

    def rtsp(self, connection):
        self.times.append(time.monotonic())
        headers = [f"Retry-After: {self.retry_after()}"] if self.retry_after else []
        answer(f"RTSP/1.0 {self.status} No", *headers)(connection)


def seconds():
    return str(ASKED_S)


def date():
    return email.utils.formatdate(time.time() + ASKED_S + 2, usegmt=True)


def wait_pause(what, times, least):
    wait_for(f"{what}: a pause", lambda: max(steps(times), default=0) > least, 90, lambda: steps(times))


def expect_obeyed(what, times):
    wait_for(f"{what}: a second request", lambda: len(times) > 1, 90)
    case.true(times[1] - times[0] >= ASKED_S, f"{what}: pauses of {steps(times)} s")


@case.light
def test_refusals_slow_down_and_a_missing_stream_does_not(lab):
    routes = {f"/{status}": Refusal(status) for status in (401, 403, 429)} | {"/404": Refusal(404, lambda: "600")}
    segments = {status: Refusal(status) for status in (401, 429)}
    host, web = start(lab, {**routes, **{f"/{status}.ts": route for status, route in segments.items()}})
    clip, camera = ffmpeg(f"{VIDEO} -t 3 {H264}", lab.dir / "clip.ts"), Refusal(401)
    relays = {path: Relay(host, web.url + path) for path in routes}
    Relay(host, f"rtsp://admin:wrong@127.0.0.1:{Listener(host, camera.rtsp).port}/")
    for status in segments:
        (lab.dir / f"{status}.m3u8").write_text(playlist([f"{status}.ts"] * 500))
        Relay(host, f"{web.url}/{status}.m3u8").wait_fault("login-refused" if status == 401 else "server-error")
    relays["/429"].wait_fault("server-error", "too many requests")
    del routes["/404"]
    for what, route in {**routes, **segments, "camera": camera}.items():
        wait_pause(what, route.times, 6)
        case.true(len(route.times) < 200, f"{what}: {len(route.times)} requests")
    case.true(web.paths.count("/404") > 1.5 * web.paths.count("/429"), "404 is asked more often")
    web.routes = {path: lambda request: request.stream([clip.read_bytes()]) for path in relays}
    relays["/404"].expect_return()
    for relay in relays.values():
        relay.wait_frames(5)


@case.light
def test_retry_after_is_obeyed_by_every_kind_of_stream(lab):
    host, web = start(lab)
    image = ffmpeg(f"{VIDEO} -frames:v 1", lab.dir / "image.jpg").read_bytes()
    ffmpeg(f"{VIDEO} -t 3 {H264} {HLS}", lab.dir / "all.m3u8")
    live = playlist([f"all{i}.ts" for i in range(3)], is_live=True).encode()
    (lab.dir / "film.m3u8").write_text(playlist(["all0.ts", *["segment.ts"] * 50]))
    web.routes = {
        "/seconds": Refusal(429, seconds),
        "/date": Refusal(503, date),
        "/login": Refusal(401, seconds),
        "/snapshot": Refusal(429, seconds, [image] * 4),
        "/live.m3u8": Refusal(429, seconds, [live]),
        "/segment.ts": Refusal(429, seconds),
    }
    camera, secure = Refusal(503, seconds), Refusal(429, seconds)
    certificate = make_certificate(lab.dir / "server.crt", "localhost")
    trust(host, certificate)
    routes = {web.url + path.replace("segment.ts", "film.m3u8"): route for path, route in web.routes.items()}
    routes[f"rtsp://127.0.0.1:{Listener(host, camera.rtsp).port}/"] = camera
    routes[WebServer(host, {"/": secure}, certificate).url + "/"] = secure
    for relay in [Relay(host, url) for url in routes]:
        route = routes[relay.url]
        expect_obeyed(relay.url, route.times)
        wait_for("the status", lambda a=relay, b=route: f"status {b.status}" in str(a.reports), explain=relay.explain)


@case.light
def test_a_film_plays_through_a_short_retry_after(lab):
    def refuse_once(request):
        web.routes.clear()
        request.stream([], 429, Retry_After="2")

    host, web = start(lab, {"/all8.ts": refuse_once})
    ffmpeg(f"{VIDEO} -t 30 {H264} {HLS}", lab.dir / "all.m3u8")
    relay = Relay(host, f"{web.url}/all.m3u8")
    relay.wait_frames(10 * RATE)
    case.equal((web.paths.count("/all0.ts"), web.paths.count("/all8.ts")), (1, 2), "requests")
    case.equal({report[0] for report in relay.reports}, {"sending"}, "states")


@case.light
def test_a_change_of_channel_ends_the_pause(lab):
    frames, refusal = frames_of(CHANNELS["2.1"]), Refusal(429, lambda: "600")
    host, web = start(lab, {"/1": refusal, "/2": lambda request: request.stream(itertools.cycle(frames))})
    driver = {"type": "igmp", "source": web.url + "/{channel}", "first_channel": "1"}
    node = case.encoder(lab, host=host, media=MEDIA, driver=driver)
    node.wait_state("error")
    time.sleep(3)
    tune(node, "2")
    node.wait_state("active")
    case.equal(len(refusal.times), 1, "refused requests")


def test_a_page_obeys_retry_after(lab):
    def refuse(request):
        times.append(time.monotonic())
        request.send("Later" * (len(times) - 1), 429, Retry_After=str(ASKED_S))

    need_encoder()
    host, times = lab.host("pc"), []
    WebService(host)
    case.encoder(lab, host=host, media=MEDIA, driver=source(f"page:{Site(lab.host('server'), {'/': refuse}).url}"))
    wait_for("three requests", lambda: len(times) > 2, 120)
    expect_obeyed("without a body", times)
    expect_obeyed("with a body", times[1:])


@case.light
def test_encoder_and_player_slow_down_without_their_x_server(lab):
    need_encoder()
    screen = Screen(lab)
    node = case.encoder(lab, media=MEDIA, driver=source("desktop", frame_rate=5), start=False)
    node.start(env={"DISPLAY": screen.display}).wait_state("active")
    screen.server.terminate()
    screen.server.wait()
    wait_for("14 players", lambda: screen.fact()["starts"] >= 14, 120)
    children = pathlib.Path(f"/proc/{node.process.pid}/task/{node.process.pid}/children")
    encoders, players, end = set(), screen.fact()["starts"], time.monotonic() + 12
    while time.monotonic() < end:
        encoders.update(children.read_text().split())
        time.sleep(0.02)
    starts = len(encoders), screen.fact()["starts"] - players
    case.true(max(starts) <= 5, f"encoders and players in 12 s: {starts}")
    screen.start_server(screen.display)
    node.wait_state("active")
    screen.wait_fact("a window", lambda facts: facts["output"])
