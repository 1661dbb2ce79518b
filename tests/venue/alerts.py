"""Alerts with the real server, and a webhook on loopback."""

import json
import pathlib

import case
import servers
from case import equal, exits, true
from clock import Clock
from control import Control, many_screens
from lab import Host, Lab, wait_for
from webhook import DIRECT, SECRET, Webhook


def start(host: Host, url: str, **more: object) -> Control:
    control = Control(host, site={"name": "The Crown"}, alerts={"webhook": url, "after_s": 5, **more})
    control.start(DIRECT)
    return control


def has_curl(control: Control) -> bool:
    control.call("GET", "/state")  # the server logs its start before it loads modules, but responds only afterwards
    return "libcurl" in pathlib.Path(f"/proc/{control.process.pid}/maps").read_text()


def test_a_dead_source_is_one_alert_and_one_end_across_a_restart(lab: Lab) -> None:
    office = lab.host("office")
    webhook = Webhook(office)
    screens = many_screens(lab.host("wall"), 3)
    source = case.encoder(lab, "sat", office, media={"of": "sat"}, name="Satellite")
    control = start(office, webhook.url)
    control.wait_heard("sat", *(screen.id for screen in screens))
    control.switch(["*"], "sat")
    source.process.end()
    problem = webhook.next()
    true(
        problem["text"].startswith("The Crown: source Satellite: offline; affects 3 screens (tv-1, tv-2, tv-3)"),
        problem,
    )
    equal(control.process.end(), 0, "the server's exit status")
    control.start(DIRECT)
    true("  source Satellite: offline\n" in control.yoke("alert").out, "the list")
    source.start()
    while (end := webhook.next()) == problem:  # it stopped before it had the response
        pass
    equal((end["event"], end["alert"]["id"]), ("resolved", problem["alert"]["id"]), "the next message")
    equal(control.yoke("alert").out.splitlines()[0], "no open alerts", "the list")


def test_the_test_command_names_each_failure_and_never_the_url(lab: Lab) -> None:
    office = lab.host("office")
    webhook = Webhook(office)
    control = start(office, f" {webhook.url}\n", text_only=True)
    true(has_curl(control), "libcurl is loaded")
    for status, code, text in (
        (204, 0, "delivered"),
        (307, 1, "redirects (HTTP 307)"),
        (404, 1, "HTTP 404"),
        (503, 1, "HTTP 503"),
    ):
        webhook.status = status
        result = control.yoke("alert", "--test")
        exits(result, code, f"with {status}")
        true(text in result.out + result.err and SECRET not in result.out + result.err, result)
        equal(
            (webhook.next(), webhook.messages.qsize()),
            ({"text": "The Crown: test alert; no action is needed"}, 0),
            "one message",
        )
    webhook.close()
    true("cannot post to the webhook" in control.yoke("alert", "--test").err, "a closed port")
    true(SECRET not in control.process.log() + json.dumps(control.call("GET", "/state?all")), "the secret is kept")


def test_https_needs_a_certificate_that_the_host_trusts(lab: Lab) -> None:
    office = lab.host("office")
    certificate = lab.dir / "webhook.crt"
    servers.make_certificate(certificate, "localhost")
    webhook = Webhook(office, certificate)
    control = start(office, webhook.url.replace("127.0.0.1", "localhost"))
    true("check its certificate" in control.yoke("alert", "--test").err, "the message")
    true(webhook.messages.empty(), "nothing was posted")
    office.run(["mount", "-t", "tmpfs", "tmpfs", "/etc/ssl/certs"])  # only in this host's namespace
    office.run(["cp", certificate, "/etc/ssl/certs/ca-certificates.crt"])
    exits(control.yoke("alert", "--test"), 0, "with a trusted certificate")
    equal(webhook.next()["event"], "test", "the message")


def test_a_webhook_that_hangs_delays_neither_a_switch_nor_a_stop(lab: Lab) -> None:
    office = lab.host("office")
    webhook = Webhook(office)
    webhook.status = None
    many_screens(office, 1)
    case.encoder(lab, "sat", office, media={"of": "sat"})
    control = start(office, webhook.url)
    control.wait_heard("sat", "tv-1")
    test = control.send("POST", "/alerts/test", {})
    webhook.next()
    equal(control.switch(["tv-1"], "sat"), {"tv-1": "saved"}, "a switch")
    control.call("POST", "/alerts/test", {}, 429)  # so the first was still waiting
    true("did not respond within 10 s" in json.loads(test.getresponse().read())["text"], "the timeout")
    test = control.send("POST", "/alerts/test", {})
    wait_for("the second post", webhook.messages.qsize)
    equal(control.process.end(), 0, "the server's exit status")


def test_without_a_webhook_nothing_is_loaded_and_a_bad_one_is_not_repeated(lab: Lab) -> None:
    control = Control(lab.host("office")).start()
    true(not has_curl(control), "libcurl is not loaded")
    case.refused(control.yoke("alert", "--test"), 1, "alerts are off")
    url = f"https://chat.example/hooks/{SECRET}"
    for alerts, text in (
        (json.dumps(url), "alerts: expected an object"),
        (json.dumps({"webhook": [url]}), "must be a string"),
        (json.dumps({"webhook": url.replace("https", "file")}), "must start with https://"),
        (json.dumps({"webhook": f"{url} x"}), "contains a space"),
        (json.dumps({"webhook": url + "x" * 2048}), "longer than 2048"),
        (json.dumps({"url": url}), "alerts.url"),
        (json.dumps({}), "webhook"),
        (json.dumps({"webhook": url, "after_s": 0}), "alerts.after_s"),
        (f'{{"webhook" "{url}"}}', "line 1"),
        (f'{{"webhook": "{url}}}', "line 1"),
    ):
        path = lab.agent_dir / "bad.json"
        path.write_text(f'{{"alerts": {alerts}}}')
        result = control.yoke("control", "--config", path)
        case.refused(result, 78, text)
        true(SECRET not in result.err, result)


def test_a_clock_that_was_set_back_is_named_until_its_host_really_dies(lab: Lab) -> None:
    office, wall = lab.host("office"), lab.host("wall")
    webhook, clock = Webhook(office), Clock(lab, "site", 3 * 3600)
    screens = many_screens(wall, 20, clock.env)  # more than the server remembers as refused
    source = case.encoder(lab, "sat", lab.host("rack"), start=False).start(env=clock.env)
    control = Control(office, alerts={"webhook": webhook.url, "after_s": 5}).start({**DIRECT, **clock.env})
    control.wait_heard("sat", *(screen.id for screen in screens))
    equal(control.process.end(), 0, "the server's exit status")
    for node in (source, *screens):
        node.kill()
        node.start(wait=False)
    control.start(DIRECT)
    cause = 'its clock was over an hour ahead of the control server\'s; run "yoke list" on its host for instructions'
    problem = webhook.next()["alert"]
    true(f": {cause}; for other hosts, check the devices' power" in problem["remedy"], problem)
    equal({view["why"] for node, view in control.devices().items() if node != "sat"}, {cause}, "the screens' reasons")
    answer = control.call("POST", "/switch", {"screens": ["tv-1"], "source": None, "partial": True})
    equal(answer["results"][0]["text"], cause, "the answer to a switch")
    true("--commission" in screens[0].yoke("list").err, "the instructions")
    for screen in screens:
        screen.kill()
    wait_for("the usual reason", lambda: control.devices()["tv-1"]["why"] == "offline", 60)
