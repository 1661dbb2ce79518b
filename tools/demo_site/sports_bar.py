"""The site of `make demo STAY=1`: a sports bar with real encoders, previews, a TV tuner, a video wall, presets
and schedules."""

import concurrent.futures
import dataclasses
import datetime
import os
import shutil
import socket
import time
import urllib.parse
from typing import Any, NoReturn

import browser_screen
import channels
import clips
import satellite
import video_wall
from agent import Agent
from control import Control
from foreground import say
from lab import BUILD, ROOT, Host, Lab, LabError, Process, wait_for

Json = dict[str, Any]


@dataclasses.dataclass(frozen=True)
class Source:
    id: str
    name: str
    note: str
    channel: channels.Channel | None  # None: it goes offline after the start


TUNER = "satellite"
SOURCES = (
    Source("football", "Gull Sports Football", "Rovers v United", channels.football),
    Source(TUNER, "Satellite box", "", channels.tennis),
    Source("news", "Gull Sports News", "Local", channels.news),
    Source("music", "Tideline Music", "Friday night mix", channels.music),
    Source("harbour", "Harbour view", "Roof camera", channels.harbour),
    Source("menu", "Menu board", "Happy hour", channels.menu),
    Source("racing", "Gull Sports Racing", "Afternoon card", None),
)
WALL = ("wall-1", "wall-2", "wall-3", "wall-4")
PLAYERS = (*WALL, "bar-3")  # a simulated screen has no video to lose, and so no fallback
BROWSER = "terrace-2"
ROOMS = {
    "Bar": {
        "wall-1": "Wall 1",
        "wall-2": "Wall 2",
        "wall-3": "Wall 3",
        "wall-4": "Wall 4",
        "bar-1": "TV 1",
        "bar-2": "TV 2",
        "bar-3": "TV 3",
        "bar-4": "TV 4",
    },
    "Lounge": {
        "lounge-1": "Fireplace",
        "lounge-2": "Darts corner",
        "lounge-3": "Pool table left",
        "lounge-4": "Pool table right",
    },
    "Terrace": {"terrace-1": "Grill counter", BROWSER: "Tablet", "terrace-3": "Upper deck", "terrace-4": "Garden gate"},
}
SCREENS = {screen: name for room in ROOMS.values() for screen, name in room.items()}
PREVIEW_ENV = {"YOKE_PREVIEW_SOCKET": "/run/yoke-preview.sock"}
PROGRAMS = ("yoke-encoder", "yoke-gateway", "yoke-player.so", "yoke-preview")  # beyond those of the plain demo
QUIET = {"log_level": "info"}
POLL_S = 1
REFRESH_S = 5  # of the screenshot, because a picture also changes without a switch, as with the TV channel


def each(group: str, *sources: str) -> list[Json]:
    """Lines of a preset for the screens GROUP-1, GROUP-2 and so on."""
    return [
        {"screen": f"{group}-{number}", "source": source, "set": {"power": "on"}}
        for number, source in enumerate(sources, 1)
    ]


def wall_of(source: str) -> list[Json]:
    rows, columns = video_wall.ROWS, video_wall.COLUMNS
    return [
        {**line, "tile": [rows, columns, index // columns + 1, index % columns + 1]}
        for index, line in enumerate(each("wall", *[source] * len(WALL)))
    ]


PRESETS: dict[str, Json] = {
    "Open": {
        "lines": [
            *wall_of("news"),
            *each("bar", "news", "music", TUNER, "menu"),
            *each("lounge", "news", "music", "news", "harbour"),
            *each("terrace", "menu", "news", "music", "harbour"),
        ],
        "by_room": True,
    },
    "Match day": {
        "lines": [
            *wall_of("football"),
            *each("bar", TUNER, "news", "racing", "racing"),
            *each("lounge", "harbour", "music", "football", TUNER),
            *each("terrace", "menu", "football", "harbour", "news"),
        ],
        "channels": {TUNER: "209"},
    },
    "Sunset": {"lines": [*wall_of("harbour"), *each("terrace", "menu", "music", "music", "harbour")]},
    "Close": {"lines": [{"screen": "*", "source": None, "set": {"power": "off"}}], "ask": True},
}
VOLUMES = {"wall-1": 60, "lounge-2": 35, "terrace-2": 25}  # the others are muted
FALLBACKS = {"bar-3": "menu"}
SCHEDULES = {  # preset, days and time
    "Opening": ("Open", "mon tue wed thu fri sat sun", "11:00"),
    "Matches": ("Match day", "sat sun", "14:30"),
    "Evening": ("Sunset", "mon tue wed thu fri", "19:30"),
    "Closing": ("Close", "sun mon tue wed thu", "23:30"),
    "Late closing": ("Close", "fri sat", "01:00"),
}


def render_clips(lab: Lab) -> None:
    stale = [source.channel for source in SOURCES if source.channel and not clips.is_current(source.channel)]
    if stale:
        say(f"Rendering {len(stale)} video clips into {os.path.relpath(clips.FOLDER, ROOT)} (first run only)")
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        list(pool.map(lambda channel: clips.render(channel, lab.dir), stale))


def start_source(host: Host, source: Source, number: int) -> Agent:
    feed = "test"
    more: Json = dict(QUIET)
    if source.id == TUNER:
        box = satellite.Satellite(host)
        feed, more["tuner"] = box.url, box.receiver.config()
    elif source.channel:  # the encoder's sandbox may have no access to the build directory
        feed = f"file:{shutil.copy(clips.path_of(source.channel), host.lab.dir)}"
    driver = {"type": "igmp", "source": feed, "size": f"{clips.WIDTH}x{clips.HEIGHT}", "frame_rate": clips.RATE}
    return Agent(
        host,
        source.id,
        "producer",
        name=source.name,
        driver=driver,
        more=more,
        media={"group": f"239.10.0.{number}", "port": 5004},
    ).start(wait=False)


def start_screens(lab: Lab) -> list[video_wall.Display]:
    """Returns the displays of the wall, if it plays video."""
    screens = {screen: name for screen, name in SCREENS.items() if screen != BROWSER}
    if missing := video_wall.missing():
        say(f"Starting {len(screens)} simulated screens; real players require {missing}")
    else:
        say(f"Starting {len(screens)} screens: {len(PLAYERS)} players on virtual displays, the others simulated")
    displays = {} if missing else {screen: video_wall.Display(lab, screen) for screen in PLAYERS}
    simulated = lab.host("screens")
    for screen, name in screens.items():
        host, driver = (
            (displays[screen].host, {"type": "igmp", "player": "screen"}) if screen in displays else (simulated, None)
        )
        Agent(host, screen, "consumer", name=name, driver=driver, more=QUIET).start(wait=False)
    return [displays[screen] for screen in WALL if screen in displays]


def configure(control: Control) -> None:
    def put(kind: str, name: str, body: Json) -> None:
        control.call("PUT", f"/{kind}/{urllib.parse.quote(name)}", body)

    for place, (room, screens) in enumerate(ROOMS.items(), 1):
        put("rooms", room, {"screens": list(screens), "place": place})
    for place, screen in enumerate(SCREENS, 1):
        put("screens", screen, {"place": place})
    for place, source in enumerate(SOURCES, 1):
        put("sources", source.id, {"note": source.note, "place": place, "everywhere": True})
    put("sources", TUNER, {"favourites": satellite.FAVOURITES})
    put("walls", "Main wall", {"layout": f"{video_wall.ROWS}x{video_wall.COLUMNS}", "screens": list(WALL)})
    for place, (name, preset) in enumerate(PRESETS.items(), 1):
        put("salvos", name, {**preset, "place": place})
    for name, (salvo, days, at) in SCHEDULES.items():
        put("schedules", name, {"salvo": salvo, "times": [at], "days": days.split(), "night_until": "05:00"})
    today = datetime.datetime.now().astimezone().date()
    thursday = today + datetime.timedelta(days=(2 - today.weekday()) % 7 + 1)
    put(
        "exceptions",
        thursday.isoformat(),
        {
            "name": "Staff party",
            "changes": [{"schedule": "Evening", "times": []}, {"schedule": "Closing", "times": ["18:00"]}],
        },
    )


def evening_settings() -> list[Json]:
    return [
        {
            "screen": screen,
            "set": {
                "volume": VOLUMES.get(screen, 30),
                "mute": screen not in VOLUMES,
                "fallback": FALLBACKS.get(screen),
            },
        }
        for screen in SCREENS
    ]


class Site:
    """Running once it is constructed. `listener` is the socket of the web UI, and `screen_listener` that of the
    browser screen."""

    def __init__(self, lab: Lab, listener: socket.socket, screen_listener: socket.socket) -> None:
        self.lab = lab
        render_clips(lab)
        say("Starting the control server and the preview service")
        office = lab.host("office")
        office.spawn("preview", [BUILD / "yoke-preview"], PREVIEW_ENV).wait_log("listening")
        self.control = Control(office, site={"name": "Harbour Sports Bar"}).start(PREVIEW_ENV, listener.fileno())
        self.displays = start_screens(lab)
        say("Starting a browser screen")
        self.screen_link = browser_screen.start(lab, screen_listener, BROWSER, name=SCREENS[BROWSER], more=QUIET)
        say(f"Starting {len(SOURCES)} encoders")
        rack = lab.host("rack")
        agents = {source: start_source(rack, source, number) for number, source in enumerate(SOURCES, 1)}
        self.control.wait_heard(*SCREENS, *(source.id for source in SOURCES))
        say("Creating rooms, presets and schedules, and running the preset Match day")
        configure(self.control)
        self.control.call("POST", "/salvos/Match%20day/run", {"timeout_ms": 60000})
        self.control.call("POST", "/switch", {"lines": evening_settings()})
        for source, agent in agents.items():
            agent.wait_state("active")
            if not source.channel:
                say(f"Stopping the source {source.name}, to show a fault")
                agent.stop()
        if self.displays:
            wait_for("TV 3 shows its fallback", lambda: self.control.devices()["bar-3"]["showing"])
        self.services: list[Process] = [process for process in lab.processes if process.running()]
        wait_for("the wall plays", self.wall_state)

    def wall_state(self) -> list[tuple[Any, ...]] | None:
        """What the wall's screens show; None while one of them is switching."""
        devices = self.control.devices()
        screens = [devices[screen] for screen in WALL]
        if any(screen["asked"] for screen in screens):
            return None
        return [tuple(screen.get(member) for member in ("shows", "tile", "look", "settings")) for screen in screens]

    def run(self) -> NoReturn:
        """Keeps the wall's screenshot current. Raises LabError when a program exits."""
        saved = previous = None
        refresh_at = 0.0
        while True:
            for process in self.services:
                if not process.running():
                    raise LabError(f"{process.name} exited with status {process.wait()}")
            state = self.wall_state()
            if self.displays and state and state == previous and (state != saved or time.monotonic() > refresh_at):
                video_wall.save_screenshot(self.displays)
                if state != saved:
                    say(f"Screenshot of the screens Wall 1 to 4: {os.path.relpath(video_wall.SCREENSHOT, ROOT)}")
                saved, refresh_at = state, time.monotonic() + REFRESH_S
            previous = state
            time.sleep(POLL_S)
