"""Appliances: real agents, real HTTP, a device with every trouble it may have."""

import contextlib
import itertools
import os
import pathlib
import shutil
import statistics
import time

import agent
import appliance
import case
import lab as lab_module
from case import equal, exits, true, within
from lab import BUILD, PATIENCE, wait_for

CHANNEL = 7
MEDIA = {"channel": CHANNEL, "group": "239.92.0.7"}
OTHER_MEDIA = {"channel": 1001, "group": "239.92.10.1"}
EVIDENCE = "channel 7 (239.92.0.7), verified"
PARK = 9999
ANNOUNCED_WITHIN_S = 6  # 2.5 s, and later on a busy machine; a silent device is waited for 8 s
# A read that fails is the poll's, or a retry's; each may last as long as the driver waits.
NOTICED_S = 90 * PATIENCE

# What may happen to the connection of a read, and what is said then; None: nothing is wrong with it. What an answer
# may contain is in tests/unit/drivers/jap/test_jap_answer.c.
READ_TROUBLES = {
    "silent": "did not respond within 8 s", "trickle": "did not complete its response within 8 s",
    "reset": "reset the connection", "dropped": "reset the connection",
    "closed": "without a response", "reset-midway": "restart it if this persists", "cut": "truncated response",
    "garbage": "not HTTP", "empty": "empty response", "huge": "larger than 16 KiB",
    "huge-header": "larger than 16 KiB", "huge-line": "larger than 16 KiB", "bad-chunk": "malformed response",
    "bad-length": "not HTTP",
    "late": None, "chunked": None, "no-length": None, "bare-lf": None, "http10": None, "continue": None,
}


def jap(box, **more):
    return {"type": "jap", "host": box.address, "port": box.port, **more}



def decoder(lab, node_id, box, host=None, *, paired=True, start=True, **more):
    """A decoder's agent beside the device; `paired` with "enc" before it starts."""
    made = agent.Agent(host or lab.host(node_id), node_id, "consumer", driver=jap(box, **more))
    if paired:
        made.state_file.write_bytes(agent.state_text(1, "enc", (1, "op-1")))
        made.state_file.chmod(0o600)
    return made.start() if start else made


def encoder(lab, node_id="enc", media=None):
    """An encoder that needs no device: what it announces is what counts."""
    return case.encoder(lab, node_id, media=media or MEDIA)


def wait_error(made, words, timeout=NOTICED_S):
    return made.wait_status(f"error with {words!r}", lambda s: s["self"]["state"] == "error"
                            and words in (s["self"]["err"] or ""), timeout)


def wait_active(made):
    status = made.wait_state("active", NOTICED_S)
    equal(status["self"]["driver_status"]["detail"], EVIDENCE, f"evidence of {made.id}")


def wait_polled(box, more, seen=None):
    """Until its channel was read that often, after the reads that were `seen`."""
    seen = len(box.reads()) if seen is None else seen
    wait_for("reads of the channel", lambda: len(box.reads()) >= seen + more, NOTICED_S)


def descriptors(pid):
    return len(os.listdir(f"/proc/{pid}/fd"))


def announced_on_time(observer, ids, since):
    """No device kept an agent from announcing."""
    for node_id in ids:
        heard = observer.select("ann", node_id, since=since)
        gaps = [case.sent_after(one, other) for one, other in itertools.pairwise(heard)]
        true(gaps, f"announcements of {node_id}")
        within(max(gaps), ANNOUNCED_WITHIN_S, f"between announcements of {node_id}")


def crowd(lab, names, channel=CHANNEL):
    """One device and its paired agent for each name, on two hosts: {name: (box, agent)}."""
    boxes, hosts = lab.host("boxes"), lab.host("decoders")
    made = {}
    for name in names:
        box = appliance.Appliance(boxes, channel=channel)
        made[name] = (box, decoder(lab, f"dec-{name}", box, hosts, start=False))
    return made


def start_crowd(made):
    for _, dec in made.values():
        dec.start(wait=False)
    for _, dec in made.values():
        dec.wait_started()


# ---- troubles

def test_each_trouble_of_a_read_has_its_reason_and_passes(lab):
    observer = case.observe(lab)
    encoder(lab)
    made = crowd(lab, READ_TROUBLES)
    start_crowd(made)
    for box, dec in made.values():
        wait_active(dec)
        equal(box.commands(), [], f"commands to {dec.id}, whose device is there already")
    before = {name: descriptors(dec.status()["pid"]) for name, (_, dec) in made.items()}
    mark = observer.mark()
    reads = {}
    for name, (box, _) in made.items():
        box.trouble(name, "read")
        reads[name] = len(box.reads())
    for name, (box, dec) in made.items():
        if READ_TROUBLES[name] is not None:
            text = wait_error(dec, READ_TROUBLES[name])["self"]["err"]  # each retry replaces it for a moment
            true(box.address in text, f"the device is named: {text}")
            true(";" in text, f"a remedy: {text}")
        else:
            wait_polled(box, 2, reads[name])
            wait_active(dec)
    for box, _ in made.values():
        box.calm()
    for name, (box, dec) in made.items():
        wait_active(dec)
        equal(box.commands(), [], f"commands to {dec.id}, which never left its channel")
        wait_for(f"descriptors of {dec.id} as before",
                 lambda name=name, dec=dec: descriptors(dec.status()["pid"]) <= before[name])
    announced_on_time(observer, [dec.id for _, dec in made.values()], mark)


# The command's answer is lost or worthless; the device has obeyed.
LOST = ["silent", "reset", "cut", "html", "late", "lagging"]
# The device has not obeyed: what is said while it is so.
NOT_OBEYED = {"stuck": "is on channel 3, not channel 7 (239.92.0.7), although it returned OK",
              "elsewhere": "is on channel 8, not channel 7",
              "fault-500": "status 500",
              "dropped": "is on channel 3, not channel 7 (239.92.0.7); switching failed: it reset"}


def test_only_what_is_read_back_counts(lab):
    observer = case.observe(lab)
    made = crowd(lab, [*LOST, *NOT_OBEYED], channel=3)
    start_crowd(made)
    for name, (box, _) in made.items():
        box.trouble(name, "set")
    mark = observer.mark()
    encoder(lab)
    for name in LOST:
        box, dec = made[name]
        wait_active(dec)
        equal(box.commands(), [CHANNEL], f"commands to {dec.id}: asked once, then read back")
    for name, words in NOT_OBEYED.items():
        _, dec = made[name]
        wait_error(dec, words)
    for box, _ in made.values():
        box.calm()
    for box, dec in made.values():
        wait_active(dec)
        equal(box.channel, CHANNEL, f"channel of {dec.id}")
    announced_on_time(observer, [dec.id for _, dec in made.values()], mark)


def restarts(lab, make_box):
    observer = case.observe(lab)
    encoder(lab)
    box = make_box(lab.host("box"), channel=3)
    dec = decoder(lab, "dec", box)
    wait_active(dec)
    mark = observer.mark()
    box.restart(12.0, channel=0)
    wait_error(dec, "connection")
    wait_active(dec)
    equal(box.channel, CHANNEL, "its channel afterwards")
    announced_on_time(observer, ["dec"], mark)


def test_a_device_that_restarts_is_tuned_again(lab):
    restarts(lab, appliance.Appliance)


def test_a_device_that_restarts_with_the_second_device(lab):
    shared = lab_module.shared_dir()
    if shared is None or not (shared / "tools/fake_jap.py").exists():
        raise case.Skip(case.NEEDS_SHARED)
    restarts(lab, appliance.Second)


def test_a_device_without_power_is_named_and_found_again(lab):
    observer = case.observe(lab)
    encoder(lab)
    box = appliance.Appliance(lab.host("box"), channel=3)
    dec = decoder(lab, "dec", box)
    wait_active(dec)
    mark = observer.mark()
    box.host.unplug()
    wait_error(dec, "cannot be reached")
    box.host.plug()
    wait_active(dec)
    announced_on_time(observer, ["dec"], mark)


# ---- routes

def test_tuning_is_read_back_and_polled_with_jitter(lab):
    encoder(lab)
    box = appliance.Appliance(lab.host("box"), channel=3)
    dec = decoder(lab, "dec", box)
    wait_active(dec)
    equal(box.commands(), [CHANNEL], "commands")
    start = time.monotonic()
    wait_polled(box, 5)
    gaps = [b - a for a, b in itertools.pairwise(t for t in box.reads() if t > start)]
    # The device here may see one late and the next in time.
    true(statistics.mean(gaps) > 3.5, f"a read every 5 s, more or less a quarter: {gaps}")
    within(statistics.mean(gaps), 10, "between reads")
    true(max(gaps) - min(gaps) > 0.01, f"spread: {gaps}")
    equal(box.busiest, 1, "requests at a time")


def test_requests_are_as_the_device_wants_them(lab):
    encoder(lab)
    box = appliance.Appliance(lab.host("box"), channel=3)
    dec = decoder(lab, "dec", box, start=False)
    dec.start(env={"http_proxy": "http://127.0.0.1:9", "all_proxy": "http://127.0.0.1:9"})
    wait_active(dec)
    command = next(r for r in box.requests if r.method == "POST")
    equal((command.body, command.headers["content-length"]), (b"7", "1"), "body")
    for request in box.requests:
        headers = request.headers
        equal(headers["accept"], "application/json", "Accept")
        equal(headers["connection"], "close", "Connection")
        equal(headers["host"], f"{box.address}:{box.port}", "Host")
        true("expect" not in headers and "transfer-encoding" not in headers, headers)
    equal([r.path for r in box.requests[:4]], ["/details/device", "/details/channel", "/details/device",
                                               "/command/channel"], "asked before it is commanded")


def test_a_redirect_is_not_followed(lab):
    encoder(lab)
    box = appliance.Appliance(lab.host("box"), channel=3)
    dec = decoder(lab, "dec", box)
    wait_active(dec)
    box.trouble("redirect")
    wait_error(dec, "redirect")
    true(all("elsewhere" not in r.path for r in box.requests), "requests to where it points")
    box.calm()
    wait_active(dec)


def test_replacing_and_restarting_never_park(lab):
    encoder(lab)
    encoder(lab, "enc2", OTHER_MEDIA)
    box = appliance.Appliance(lab.host("box"), channel=3)
    dec = decoder(lab, "dec", box)
    wait_active(dec)
    dec.wait_hears("enc2")
    case.pair(dec, "dec", "enc2")
    equal(box.commands(), [CHANNEL, 1001], "commands")
    equal(dec.stop(), 0, "exit status")
    equal(box.channel, 1001, "the channel after a stop")
    dec.start()
    dec.wait_state("active")
    dec.kill()
    dec.start()
    dec.wait_state("active")
    equal(box.commands(), [CHANNEL, 1001], "commands after two restarts: it was there already")


def test_a_switch_to_an_offline_source_parks_until_it_appears(lab):
    encoder(lab)
    boxes, hosts = lab.host("boxes"), lab.host("decoders")
    good, stuck = (appliance.Appliance(boxes, channel=CHANNEL) for _ in range(2))
    decoders = [decoder(lab, name, box, hosts) for name, box in (("good", good), ("stuck", stuck))]
    for dec in decoders:
        wait_active(dec)
    stuck.trouble("stuck")
    for dec in decoders:
        exits(dec.yoke("pair", dec.id, "enc2", "--blind"), 0, "pair")
    wait_for("the parking", lambda: good.channel == PARK)
    wait_error(decoders[1], f"not park channel {PARK}")
    encoder(lab, "enc2", OTHER_MEDIA)
    wait_for("the switch, although the parking has failed", lambda: 1001 in stuck.commands())
    decoders[0].wait_shows("enc2")
    wait_for("the switch of the parked one", lambda: 1001 in good.commands())
    equal(good.commands(), [PARK, 1001], "commands")


def test_unpairing_parks_and_reads_back(lab):
    encoder(lab)
    box = appliance.Appliance(lab.host("box"), channel=3)
    dec = decoder(lab, "dec", box, park_channel=0)
    wait_active(dec)
    exits(dec.yoke("unpair", "dec", "--wait", "idle", "--timeout", "60"), 0, "unpair")
    equal((box.commands(), box.channel), ([CHANNEL, 0], 0), "commands and channel")
    seen = len(box.requests)
    case.pair(dec, "dec", "enc")
    equal(box.channel, CHANNEL, "channel")
    true(len(box.requests) > seen, "asked again")


def test_a_parking_that_is_not_confirmed_is_an_error_and_tried_again(lab):
    encoder(lab)
    boxes, hosts = lab.host("boxes"), lab.host("decoders")
    made = {}
    for name, words in (("silent", "did not respond"), ("fault-500", "status 500"),
                        ("stuck", "is on channel 7, not park channel 9999"),
                        ("dropped", "reset the connection")):
        box = appliance.Appliance(boxes, channel=CHANNEL)
        made[name] = (box, decoder(lab, f"dec-{name}", box, hosts), words)
    for name, (box, dec, _) in made.items():
        wait_active(dec)
        box.trouble(name)
    observer = case.observe(lab)
    for name, (box, dec, words) in made.items():
        exits(dec.yoke("unpair", dec.id), 0, "unpair")
    for name, (box, dec, words) in made.items():
        wait_error(dec, words)
    for box, dec, _ in made.values():
        true(not observer.select("ann", dec.id, lambda b: b["state"] == "idle"),
             f"{dec.id} was never idle")
        box.calm()
    for box, dec, _ in made.values():
        dec.wait_state("idle", NOTICED_S)
        equal(box.channel, PARK, "channel")


def test_a_new_source_replaces_a_failed_parking(lab):
    encoder(lab)
    box = appliance.Appliance(lab.host("box"), channel=3, flexible=appliance.Flexible(channel="no audio"))
    dec = decoder(lab, "dec", box)
    wait_error(dec, f"audio to channel {CHANNEL}")
    exits(dec.yoke("unpair", "dec"), 0, "unpair")
    wait_error(dec, f"audio to channel {PARK}")
    exits(dec.yoke("pair", "dec", "enc"), 0, "pair")
    wait_for("the picture", lambda: box.channel == CHANNEL)


def test_an_unpaired_decoder_parks_when_it_starts(lab):
    box = appliance.Appliance(lab.host("box"), channel=3)
    dec = decoder(lab, "dec", box, paired=False, start=False)
    dec.state_file.write_bytes(agent.state_text(1, None, (2, "op-2")))
    dec.state_file.chmod(0o600)
    dec.start()
    dec.wait_state("idle", NOTICED_S)
    equal(box.channel, PARK, "what a former life may have left is let go")
    box.turn(3)
    wait_for("it is parked again", lambda: box.channel == PARK)
    dec.wait_state("idle", NOTICED_S)


def test_a_channel_that_others_change_is_set_again_and_not_fought_over(lab):
    encoder(lab)
    observer = case.observe(lab)
    box = appliance.Appliance(lab.host("box"), channel=3)
    dec = decoder(lab, "dec", box)
    wait_active(dec)
    mark = observer.mark()
    box.turn(5)
    observer.wait("it says so", "ann", "dec", lambda b: b["state"] == "pending" and b["err"] ==
                  f"{box.address}: changed from channel 7 (239.92.0.7) to channel 5; switching it back", mark)
    wait_active(dec)
    equal(box.commands(), [CHANNEL, CHANNEL], "commands")
    turned = time.monotonic()
    box.turn(5)
    observer.wait("it says who", "ann", "dec", lambda b: b["state"] == "pending" and
                         "2 times in a row: another system is also switching it" in (b["err"] or ""),
                         mark)
    wait_active(dec)
    command = [r.at for r in box.requests if r.method == "POST"][-1]
    noticed = next(at for at in box.reads() if at > turned)
    true(command - noticed > 1.8, f"the second time it waits longer: {command - noticed:.2f} s")


def test_media_that_disagrees_is_refused_with_both_numbers(lab):
    # The null driver announces anything.
    encoder(lab, media={"channel": 300, "group": "239.92.1.44"})
    box = appliance.Appliance(lab.host("box"), channel=3)
    dec = decoder(lab, "dec", box)
    wait_error(dec, "channel 300 does not match group \"239.92.1.44\", which is channel 144")
    equal(box.commands(), [], "commands")


# ---- roles

def producer(lab, box, node_id="enc"):
    return case.encoder(lab, node_id, media=MEDIA, driver=jap(box))


def test_a_producer_checks_its_encoder_and_sets_nothing(lab):
    observer = case.observe(lab)
    box = appliance.Appliance(lab.host("box"), role="encoder", channel=9, status="Streaming Video")
    enc = producer(lab, box)
    wait_error(enc, "sends on channel 9, but channel 7 (239.92.0.7) is announced")
    box.turn(CHANNEL)
    enc.wait_state("active", NOTICED_S)
    equal(enc.status()["self"]["driver_status"]["detail"],
          'encoder "3G TX", channel 7 (239.92.0.7), status "Streaming Video"', "evidence")
    mark = observer.mark()
    box.status = "No Video from Source"
    observer.wait("its health", "ann", "enc", lambda b: (b["state"], b.get("faults")) == ("error", ["no-signal"]), mark)
    box.status = "Streaming Video"
    box.turn(12)
    wait_error(enc, "sends on channel 12")
    box.turn(CHANNEL)
    enc.wait_state("active", NOTICED_S)
    equal(box.commands(), [], "commands to an encoder")


def test_the_wrong_sort_of_device_is_named_and_never_commanded(lab):
    encoder(lab)
    boxes = lab.host("boxes")
    wrong = appliance.Appliance(boxes, role="encoder", channel=3)
    dec = decoder(lab, "dec", wrong)
    strange = appliance.Appliance(boxes, role="Something", model="3G", channel=3)
    dec2 = decoder(lab, "dec2", strange)
    enc = producer(lab, appliance.Appliance(boxes, role="decoder", channel=CHANNEL), "enc2")
    wait_error(dec, 'is an encoder (mode "Transmitter", model "3G TX"), but a screen needs a decoder')
    wait_error(dec2, 'is neither a decoder nor an encoder (mode "Something"')
    wait_error(enc, 'is a decoder (mode "Receiver", model "3G RX"), but a source needs an encoder')
    equal((wrong.commands(), strange.commands()), ([], []), "commands")
    wrong.role, wrong.model = "decoder", "3G RX"
    wait_active(dec)


# ---- agent --check --device

def check_device(made):
    return case.run_agent(made, "--check", "--device")


def test_check_device_asks_the_live_device(lab):
    box = appliance.Appliance(lab.host("box"), channel=3)
    dec = decoder(lab, "dec", box, start=False)
    done = exits(check_device(dec), 0, "check")
    true(f'device: "3G RX" at {box.address}, firmware "B2.3.9", mode "Receiver", status '
         '"Decoding Video"' in done.out, done.out)
    true("channel: 3; park channel: 9999" in done.out, done.out)
    equal(done.err, "", "warnings")
    true(all(r.method == "GET" for r in box.requests), "nothing is changed")
    box.firmware = "B1.9.9"
    done = exits(check_device(dec), 0, "check of old firmware")
    true('firmware "B1.9.9" is too old for channel switching; the minimum is B2.1.0' in done.err,
         done.err)
    box.system = "vlan"
    true('system mode is "vlan", but channel switching requires "multicast"' in check_device(dec).err, "mode")
    box.firmware, box.system = "B2.3.9", "multicast"
    box.trouble("unknown-uri")
    case.refused(check_device(dec), 78, box.address, "Invalid URI")
    box.calm()
    box.role, box.model = "encoder", "3G TX"
    case.refused(check_device(dec), 78, box.address, "is an encoder", "but a screen needs a decoder")
    box.close()
    case.refused(check_device(dec), 78, box.address, "refused the connection")


def test_check_device_of_a_producer_compares_the_channel(lab):
    box = appliance.Appliance(lab.host("box"), role="encoder", channel=9)
    enc = case.encoder(lab, media=MEDIA, driver=jap(box), start=False).commission()
    case.refused(check_device(enc), 78, "media.channel: 7 is announced", "sends on 9")
    box.turn(CHANNEL)
    exits(check_device(enc), 0, "check")


def test_check_device_needs_a_check_and_a_device(lab):
    dec = case.offline(lab).commission()
    case.refused(check_device(dec), 78, "--device: driver null has no device")
    case.refused(case.run_agent(dec, "--device"), 64, "--device requires --check")


# ---- the module

def loaded(made):
    """Names of the libraries in its memory."""
    lines = pathlib.Path(f"/proc/{made.status()['pid']}/maps").read_text().splitlines()
    return {os.path.basename(line.split()[-1]) for line in lines if ".so" in line}


def test_only_an_agent_that_needs_them_loads_large_libraries(lab):
    igmp = case.decoder(lab, "dec-igmp", driver={"type": "igmp", "interface": "eth0"})
    box = appliance.Appliance(lab.host("box"), channel=3)
    dec = decoder(lab, "dec", box)
    true(not [n for n in loaded(igmp) if n.startswith(("libcurl", "libmicrohttpd", "yoke-"))],
         f"loaded by igmp: {loaded(igmp)}")
    true([n for n in loaded(dec) if n.startswith("libcurl")], f"loaded by jap: {loaded(dec)}")
    true(not [n for n in loaded(dec) if n.startswith("libmicrohttpd")], "not the server's")


def test_a_missing_module_is_said_in_a_line(lab):
    box = appliance.Appliance(lab.host("box"))
    dec = decoder(lab, "dec", box, start=False)
    bare = lab.dir / "bare"
    bare.mkdir()
    shutil.copy(BUILD / "yoke-agent", bare)
    done = dec.host.call([bare / "yoke-agent", "--config", dec.config_file, "--check"],
                         env=agent.SANITIZER_ENV)
    case.refused(agent.Result(done, 0), 75, f'driver.type: cannot load the "jap" module: {bare}/yoke-jap.so: No such file')
    equal(done.stderr.count("\n"), 1, f"lines of {done.stderr!r}")


# ---- for years

def switch(author, dec, number, producer_id):
    """Repeats the intent until it is acknowledged, as real senders do: it may fall into a refresh of the group."""
    start, version = author.mark(), [number, f"op-{number}"]

    def is_acknowledged():
        author.send("int", {"op": "pair", "consumer": dec.id, "producer": producer_id, "version": version})
        with contextlib.suppress(TimeoutError):
            return author.wait("an acknowledgment", "ack", dec.id, lambda body: body["version"] == version, since=start, timeout=5)
        return None
    wait_for(f"intent {number} is acknowledged", is_acknowledged)


def switch_often(dec, box, author, first, times):
    """As many switches between two encoders, numbered from `first`, each until it shows."""
    for number in range(first, first + times):
        wanted, shown = (("enc", CHANNEL), ("enc2", 1001))[number % 2]
        switch(author, dec, number + 1, wanted)
        wait_for(f"switch {number} to {wanted}", lambda shown=shown: box.channel == shown)
        if number % 50 == 0:
            dec.wait_state("active")


def test_descriptors_stay_the_same_over_many_switches(lab):
    encoder(lab)
    encoder(lab, "enc2", OTHER_MEDIA)
    author = case.join(lab, lab.host("author"), "author", None)
    box = appliance.Appliance(lab.host("box"), channel=3)
    dec = decoder(lab, "dec", box, paired=False)
    dec.wait_hears("enc")
    dec.wait_hears("enc2")
    switch_often(dec, box, author, 0, 20)
    before = descriptors(dec.status()["pid"])
    switch_often(dec, box, author, 20, 200)
    dec.wait_state("active")
    equal(box.busiest, 1, "requests at a time")
    wait_for("as many descriptors as before", lambda: descriptors(dec.status()["pid"]) <= before)
    box.trouble("silent")  # a question is under way when it stops
    seen = len(box.requests)
    wait_for("a question", lambda: len(box.requests) > seen, NOTICED_S)
    equal(dec.stop(), 0, "exit status")
