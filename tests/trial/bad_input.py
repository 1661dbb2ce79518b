"""Whatever it is given, tools/try runs a site or says one sentence, and leaves nothing behind."""

import os
import signal
import socket
import urllib.parse
import urllib.request

import agent
import case
import peer
from api import Client
from case import equal, true
from control import Control
from demo_run import Trial
from file_source import image
from lab import Host, Lab


def source_names(host: Host, admin_link: str) -> list[str]:
    url = urllib.parse.urlsplit(admin_link)
    client = Client(host, address="127.0.0.1", port=url.port).sign_in(token=url.fragment.removeprefix("token="))
    return [
        source["name"] for source in sorted(client.call("GET", "/state")["sources"], key=lambda source: source["id"])
    ]


def expect_page(host: Host, link: str) -> None:
    with host.entered(), urllib.request.build_opener(urllib.request.ProxyHandler({})).open(link) as page:
        equal(page.status, 200, link)


def test_each_mistake_gets_one_sentence(lab: Lab) -> None:
    host, folder = lab.host("pc"), lab.dir / "files"
    (folder / "empty").mkdir(parents=True)
    (folder / "notes.mp4").write_text("not a video\n")
    (folder / "good.png").write_bytes(image("red"))
    latin = os.fsdecode(b"men\xfc.png")
    (folder / latin).write_bytes(image("red"))
    os.mkfifo(folder / "pipe")
    for words, wanted in (
        (["good.png", "missing.mp4"], "missing.mp4: No such file"),
        (["good.png", "notes.mp4"], "notes.mp4: unsupported format"),
        (["empty"], "the folder is empty"),
        (["pipe"], "pipe: is not a file, folder or capture device"),
        ([latin], "not valid UTF-8"),
        ([""], "a file name is empty"),
        (["/dev/null"], "/dev/null: not a video capture device"),
        (["rtsp://anna:secret@127.0.0.1:1/door"], "connection refused"),
        (["gopher://anna:secret@127.0.0.1/door"], "gopher://127.0.0.1: "),
        (["--files", "good.png Tom's.mp4"], "a quote or backslash is not closed"),
        (["--screens", "0"], "use 1 to 16"),
        (["--screens", "two"], "use 1 to 16"),
        (["good.png"] * 17, "put the files in a folder"),
    ):
        output = Trial(host, *words, folder=folder).expect_end(1)
        true(wanted in output and output.count("\n") == 1 and "secret" not in output, f"{words}: {output}")


def test_make_reports_a_wrong_name_before_the_build(lab: Lab) -> None:
    output = Trial.by_make(lab.host("pc"), "FILES=missing.mp4", f"BUILD={lab.dir}/unbuilt").expect_end(2)
    true("missing.mp4: No such file" in output and "Building" not in output, output)


def test_names_are_split_but_not_evaluated(lab: Lab) -> None:
    host, folder = lab.host("pc"), lab.dir / "files"
    folder.mkdir()
    names = ["my film.png", 'Tom\'s "best".png', "$5 $HOME.png", "$(error a)`exit`;*.png", "-{id}#ü.png"]
    for name in names:
        (folder / name).write_bytes(image("red"))
    words = [
        r"my\ film.png",
        r'''"Tom's \"best\".png"''',
        r'"\$5 $HOME.png"',
        "'$(error a)`exit`;*.png'",
        "-{id}#ü.png",
    ]
    for files, wanted in (
        (" ".join(f"'{folder}'/{word}" for word in words), names),
        (f"{folder}/{names[1]}", names[1:2]),
    ):
        trial = Trial.by_make(host, f"FILES={files}")
        equal(source_names(host, trial.wait_links()[1]), [*wanted, "Laptop"], "the sources")
        trial.press_ctrl_c()
        trial.expect_end(-signal.SIGINT)


def test_two_runs_avoid_taken_ports_each_other_and_the_hosts_site(lab: Lab) -> None:
    host = lab.host("pc")
    real = case.decoder(lab, "screen-1", host, interface="lo")
    control = Control(host, network={"interface": "lo"}, http={}).start()
    with host.entered():
        observer = peer.Peer("observer", agent.KEY, "127.0.0.1").start()
        lab.on_close(observer.close)
        for port in (9760, 9765):
            lab.on_close(socket.create_server(("", port)).close)
    trials = [Trial(host, is_root=is_root) for is_root in (True, False)]
    for trial in trials:
        (screen_link,), admin_link = trial.wait_links()
        expect_page(host, screen_link)
        equal(source_names(host, admin_link), ["Test pattern", "Laptop"], "the sources")
    for trial in trials:
        trial.press_ctrl_c()
        trial.expect_end(0)
    equal(set(control.devices()), {"screen-1"}, "the real site's devices")
    equal(real.saved()["pairing"]["version"], [0, ""], "the real screen's pairing")
    true(all(heard.frame for heard in observer.heard), "only frames of the real site are in its group")


def test_it_works_without_an_address_and_kill_9_leaves_nothing(lab: Lab) -> None:
    host = lab.host("pc", plugged=False)
    trial = Trial(host)
    (screen_link,), _ = trial.wait_links()
    true("no network address" in trial.process.log(), trial.process.log())
    expect_page(host, screen_link)
    true({"yoke-agent", "yoke-control", "yoke-encoder", "yoke-gateway"} <= set(trial.processes()), trial.processes())
    trial.process.kill()
    trial.expect_end(-signal.SIGKILL)


def test_ctrl_c_during_the_start_leaves_nothing(lab: Lab) -> None:
    trial = Trial(lab.host("pc"))
    trial.process.wait_until("the gateway", lambda: "yoke-gateway" in trial.processes())
    trial.press_ctrl_c()
    trial.expect_end(128 + signal.SIGINT)
