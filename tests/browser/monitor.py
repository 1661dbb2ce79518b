"""What the tests of Monitoring are written with: a real snooper that serves it, and a real browser on it."""

import contextlib

import agent
import case
import lab as lab_module
from case import equal, true
from crowd import Crowd
from venue import Person

ADDRESS = "127.0.0.1:8080"
HOME = f"http://{ADDRESS}/"
# What a browser that starts asks of itself.
OWN = ("chrome://", "data:", "about:", "chrome-untrusted://")


class Monitor:
    """`yoke snoop --http` on a host of its own."""

    def __init__(self, lab, key=None):
        self.lab = lab
        self.host = lab.host("mon")
        self.key = agent.key_file(lab.dir) if key is None else agent.key_file(lab.dir, key, "other.psk")
        self.process = None
        self.start()

    def start(self):
        keyed = ["--psk-file", self.key] if self.key else []
        self.process = self.host.spawn(
            f"snoop-{len(self.lab.processes)}",
            ["sh", "-c", 'exec "$@" >/dev/null', "sh", agent.YOKE, "snoop", "--interface", "eth0",
             *keyed, "-q", "--http", ADDRESS], agent.SANITIZER_ENV)
        lab_module.wait_for("the snooper serves", lambda: not self.process.running() or
                            f":{8080:04X} 00000000:0000 0A" in self.listening(),
                            explain=self.process.log)
        true(self.process.running(), self.process.log())

    def listening(self):
        with open(f"/proc/{self.host.keeper.pid}/net/tcp", encoding="ascii") as table:
            return table.read()


@contextlib.contextmanager
def page(monitor, **size):
    """The page, live, in a browser. At the end nothing may have been asked of anybody else and no script has failed."""
    with Person(monitor.lab, monitor.host, **size) as seen:
        seen.open(HOME)
        wait_current(seen)
        yield seen
        asked = [url for url in seen.requested() if not url.startswith(OWN)]
        true(HOME in asked, f"the log of requests works: {asked}")
        equal([url for url in asked if not url.startswith(HOME)], [], "outside requests")
        equal([line for line in seen.complaints() if "/api/v1/" not in line], [], "the console")


def look(seen, node_id):
    """How a node is drawn: one of LOOKS in model.js; None: it is not."""
    return seen.run("const e = document.querySelector(`.monitor-node[data-id='${arguments[0]}']`);"
                    "return e && e.dataset.look", node_id)


def wait_look(seen, node_id, wanted):
    seen.wait(f"{node_id} {wanted}", lambda: look(seen, node_id) == wanted)


def card(node_id):
    return f".monitor-node[data-id='{node_id}']"


def cards(seen, member="id"):
    return seen.run("return [...document.querySelectorAll('.monitor-node')].map((e) => e.dataset[arguments[0]])", member)


def wait_current(seen, wanted=True):
    seen.wait(f"that current is {wanted}", lambda: seen.run("return !!document.querySelector('[data-current=true]')") == wanted)


def marked(seen, *severities):
    """What is presented as current and good, waiting or bad: a node by its ID, anything else by its text."""
    return seen.run("""return [...document.querySelectorAll(".monitor-body[data-current=true] [data-severity]")]
        .filter((e) => e.checkVisibility() && arguments[0].includes(e.dataset.severity)).map((e) => e.dataset.id || e.textContent)""", severities)


def fill_of(seen, selector):
    """The name of the state's colour that fills this element: red, amber, off or None."""
    return seen.run("""const probe = document.head.appendChild(document.createElement("i"));
        const fill = getComputedStyle(document.querySelector(arguments[0])).backgroundColor;
        const token = ["red-solid", "red-soft", "amber-solid", "amber-soft", "off"]
          .find((name) => { probe.style.color = `var(--${name})`; return getComputedStyle(probe).color === fill; });
        probe.remove();
        return token?.split("-")[0]""", selector)


def all_in_view(seen):
    return seen.run("""const board = document.querySelector(".monitor-board");
        return board.scrollHeight <= board.clientHeight && board.getBoundingClientRect().bottom <= innerHeight""")


def links(seen):
    """The looks of all links that are drawn."""
    return seen.run("return [...document.querySelectorAll('.monitor-links path')].map(e => e.dataset.look)")


def crowd_of(lab, sources, screens):
    """sat-1 ... and tv-1 ..., which show them in turn."""
    crowd = Crowd(lab.host("site"))
    for number in range(1, sources + 1):
        crowd.add(f"sat-{number}", "producer", f"Satellite {number}")
    for number in range(1, screens + 1):
        crowd.add(f"tv-{number}", "consumer", f"TV {number}")
        crowd.nodes[f"tv-{number}"].update(state="active", pairing={"producer": f"sat-{(number - 1) % sources + 1}", "version": [1, "op"]})
    return crowd


def pair_of(lab, **options):
    """A producer and a consumer, real agents that hear each other."""
    enc, dec = case.encoder(lab, name="Lobby player"), case.decoder(lab, name="Lobby screen", **options)
    case.wait_both(enc, dec)
    return enc, dec
