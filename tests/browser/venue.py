"""What the tests of control's page are written with: a site with control, and a person at a real browser.

    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"]}, ["Satellite 1"])     # ids: bar-tv-1, bar-tv-2, satellite-1
    with venue.page("Anna", "operator") as anna:
        anna.press("Satellite 1")
        anna.wait_answer("Done")
        anna.audit()
"""

import contextlib
import http.client
import json
import re
import urllib.parse

import agent
import layout_audit
import member_audit
import text_audit
from browser import KEYS, Browser, BrowserError
from case import Failure, equal
from control import Control
from crowd import Crowd
from lab import BUILD

AXE = BUILD / "browser/node_modules/axe-core/axe.min.js"
SIZES = ((1440, 900), (1180, 820), (390, 800))

# The middle of the first such element that is shown, usable and not covered.
FIND = """const [what] = arguments, isSelector = /^[#.[]/.test(what);
for (const e of document.querySelectorAll(isSelector ? what : "button, a, summary, label")) {
  const names = [e.getAttribute("aria-label"), e.querySelector(".keeps-end")?.textContent, ...e.innerText.split("\\n").map((line) => line.trim())];
  if (!e.checkVisibility() || e.closest("[aria-disabled=true]") || !(isSelector || names.includes(what))) continue;
  e.scrollIntoView({block: "nearest", inline: "nearest"});
  const box = e.getBoundingClientRect(), x = box.x + box.width / 2, y = box.y + box.height / 2;
  const hit = document.elementFromPoint(x, y);
  if (!e.contains(hit)) continue;
  window.foundElement = e;
  return {x, y, delay: pressGuardDelay(hit, x, y)};
}"""
# The same place, once the page has drawn what it knows and the press guard has ended there.
FIND_READY = f"""const find = () => (function () {{{FIND}}})(arguments[0]), before = find();
const pause = (ms) => new Promise((done) => setTimeout(done, ms)), drawn = () => new Promise(requestAnimationFrame);
return before && pause(Math.max(25, Math.min(Math.ceil(before.delay) + 1, 399))).then(() => window.wantRender?.()).then(drawn).then(drawn).then(() => {{
  const {{x, y, delay}} = find() ?? {{}};
  return delay === 0 && x === before.x && y === before.y && {{x, y}};
}})"""
# Follows the next press until it reaches the element that was found. The layout can move at any time, so a press that
# lands elsewhere is cancelled. These listeners do not see a press that the page's press guard ignores.
WATCH_PRESS = """const [, isDrag] = arguments, wanted = foundElement, watching = new AbortController();
const lastType = isDrag || wanted.matches("select") ? "pointerdown" : "click";
let miss = "no element";
for (const type of ["pointerdown", "mousedown", "click"]) {
  addEventListener(type, (event) => {
    if (!wanted.contains(event.target)) {
      miss = event.target.cloneNode().outerHTML;
      event.preventDefault();
      event.stopImmediatePropagation();
    } else if (type === lastType) {
      miss = null;
      watching.abort();
    }
  }, {capture: true, signal: watching.signal});
}
window.endPress = () => { watching.abort(); return miss; }"""
FIND_TO_PRESS = f"""return (function () {{{FIND_READY}}})(arguments[0])?.then((place) => {{
  if (place) {{ {WATCH_PRESS} }}
  return place;
}})"""
PRESS_ATTEMPTS = 5


def id_of(*names):
    return re.sub(r"[^a-z0-9]+", "-", " ".join(filter(None, names)).lower())


class Venue:
    """Control and its site. `rooms`: name (None: no room) -> names of screens. Not `real`: the nodes are a Crowd."""

    def __init__(self, lab, rooms, sources, real=True, name="Harbour Sports Bar", **configuration):
        self.lab = lab
        self.control = Control(lab.host("office"), **{"site": {"name": name, "time_zone": "UTC"}, **configuration}).start()
        self.host = lab.host("site")
        self.crowd = Crowd(self.host)
        self.agents = {}
        self.grow(rooms, sources, real)

    def add(self, node_id, role, name, kind="hdmi", real=True, **options):
        """Starts a node, and gives its id."""
        if not real:
            self.crowd.add(node_id, role, name, kind)
            return node_id
        options = {"media": {"of": node_id} if role == "producer" else None, "more": {"log_level": "info"}, **options}
        made = self.agents[node_id] = agent.Agent(self.host, node_id, role, kind, name=name, **options)
        made.state_file.write_bytes(agent.state_text())
        made.state_file.chmod(0o600)
        return made.start(wait=False).id

    def grow(self, rooms, sources, real=True):
        """Adds these. They keep the order in which they are given."""
        source_ids = [self.add(id_of(name), "producer", name, real=real) for name in sources]
        members = {room: [self.add(id_of(room, name), "consumer", name, real=real) for name in names] for room, names in rooms.items()}
        screen_ids = sum(members.values(), [])
        self.control.wait_heard(*source_ids, *screen_ids)
        for screen in screen_ids if real else []:  # a switch to a source that it has not heard yet would be logged as pending
            self.agents[screen].wait_status("hears the sources", lambda status: {node["id"] for node in status["nodes"]} >= set(source_ids))
        state = self.control.call("GET", "/state")
        for place, source in enumerate(source_ids, len(state["sources"])):
            self.put("sources", source, place=place, everywhere=True)
        for place, room in enumerate(filter(None, members), len(state["rooms"]) + 1):
            self.put("rooms", room, screens=members[room], place=place)

    def put(self, table, key, **members):
        return self.control.call("PUT", f"/{table}/{urllib.parse.quote(key)}", members)

    def call_as(self, account, method, path, body=None):
        """As an operator of all rooms."""
        token = self.put("accounts", account, role="operator", token=True)["token"]
        with self.control.host.entered():
            connection = http.client.HTTPConnection("127.0.0.1", 9755)
            connection.request(method, f"/api/v1{path}", json.dumps(body), {"Content-Type": "application/json", "Authorization": f"Bearer {token}"})
        equal(connection.getresponse().status, 200, f"{method} {path} as {account}")

    @contextlib.contextmanager
    def page(self, account="Anna", role="operator", rooms=None, size=SIZES[0], first_visit=False, is_full=False, host=None):
        """Signed in and live; "admin" by the single-use link. At the end no script has failed, no other server was asked,
        and no error has begun with a member of the API."""
        if account == "admin" and not first_visit:
            self.put("accounts", "admin", role="admin")
        link = self.control.call("POST", "/link", {})["link"] if account == "admin" else self.control.link(account, role, rooms)
        with Person(self.lab, host or self.control.host, *size, is_full=is_full) as person:
            person.home = link.split("#")[0]
            person.devtools("Security.setIgnoreCertificateErrors", ignore=True)
            member_audit.watch(person)
            person.open(link)
            person.wait_status("live")
            yield person
            own = (person.home, person.home.replace("https:", "http:"))
            equal([url for url in person.requested() if url.startswith("http") and not url.startswith(own)], [], "outside requests")
            # Chromium's advice on forms appears only if it has had time to look at them.
            equal([line for line in person.complaints() if "Failed to load resource" not in line and "[DOM] " not in line], [], "the console")


class Person(Browser):
    """`what` is a selector that begins with # . or [, or the label or a line of a button, link or field."""

    def wait(self, what, check, *limit):
        def patient():
            with contextlib.suppress(BrowserError):  # the page loads itself again after a sign-in
                return check()
        return super().wait(what, patient, *limit)

    def settle(self):
        """Until the page has drawn what it knows."""
        self.run("return new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => done())))")

    def resize(self, size):
        self.size(*size)
        self.wait(f"itself at {size}", lambda: self.run("return [innerWidth, innerHeight]") == list(size))
        self.settle()

    def ignore_updates(self, what, key):
        """Lets a test change this object in the page alone. The server's next update would undo that."""
        self.run("""const [what, id] = arguments, handle = handleMessage;
            handleMessage = (message) => {
              const object = JSON.parse(message.data)[what];
              if (object?.id !== id || object.gone) handle(message);
            }""", what, key)

    def find(self, what):
        """Its place, when it stands still and takes presses: changes follow their answer, and are drawn in batches."""
        return self.wait(f"{what}, usable", lambda: self.run(FIND_READY, what))

    def press(self, what, to=None, shift=False, nth=1):
        """With the mouse; `to`: it is dragged there; `nth`: 2 is the second half of a double click.

        A press that misses the element is repeated. One that loads another page counts as a hit."""
        misses = []
        while len(misses) < PRESS_ATTEMPTS:
            start = self.wait(f"{what}, usable", lambda: self.run(FIND_TO_PRESS, what, bool(to)))
            self.use_mouse(start, to and self.find(to), shift, nth)
            miss, = self.wait("the result of the press", lambda: self.run("return [window.endPress?.() ?? null]"))
            if miss is None or (nth > 1 and miss == "no element"):  # the press guard stops a second half
                return
            misses.append(miss)
        raise Failure(f"{what} did not get the click; the attempts went to: {misses}")

    def use_mouse(self, start, end, shift, nth):
        for kind, place in (("Pressed", start), *([("Moved", end)] if end else []), ("Released", end or start)):
            self.devtools("Input.dispatchMouseEvent", type=f"mouse{kind}", button="left", clickCount=nth, modifiers=8 * shift, **place)

    def activate(self, what):
        """Finds and clicks in one step, for a control that a notice or a late response can move at any time."""
        self.wait(f"{what}, to click", lambda: self.run(
            f"const place = (function () {{{FIND}}})(arguments[0]);"
            "if (place) document.elementFromPoint(place.x, place.y).closest('button, a').click(); return place", what))

    def tap(self, what):
        """With a finger. A stalled machine makes a long press of it, which is no click: then again."""
        def is_clicked():
            place = self.find(what)
            self.run("window.tapped = new Promise((done) => addEventListener('click', () => done(true), {once: true, capture: true}))")
            self.devtools("Input.dispatchTouchEvent", type="touchStart", touchPoints=[place])
            self.devtools("Input.dispatchTouchEvent", type="touchEnd", touchPoints=[])
            return self.run("return Promise.race([tapped, new Promise((done) => setTimeout(done, 10000))])")
        self.wait(f"a tap on {what}", is_clicked)

    def chord(self, *names):
        """chord("Control", "z")"""
        self.command("POST", "/actions", {"actions": [{"type": "key", "id": "keyboard", "actions": [
            {"type": kind, "value": KEYS.get(name, name)} for kind, order in (("keyDown", names), ("keyUp", names[::-1])) for name in order]}]})

    def tab(self, name):
        self.run("location.hash = arguments[0]", name)
        self.wait(f"the tab {name}", lambda: self.text(f"#tab-{name.split('/')[0]}") is not None)

    def wait_status(self, status):
        self.wait(f"that it is {status}", lambda: self.run("return document.body?.dataset.status") == status)

    def wait_text(self, selector, wanted):
        """Until such an element is shown with this in its text. White space is one blank, and HH:MM any time."""
        pattern = re.escape(wanted).replace("HH:MM", r"\d\d:\d\d(:\d\d)?")
        script = "return [...document.querySelectorAll(arguments[0])].filter((e) => e.checkVisibility()).map((e) => e.innerText)"
        self.wait(f"{wanted!r} in {selector}", lambda: any(re.search(pattern, " ".join(text.split())) for text in self.run(script, selector)))

    def wait_answer(self, wanted):
        """A leading "Done" stands for the toast's tick: its heading is then a summary."""
        self.settle()
        if wanted.split(" ")[0] == "Done":
            self.wait_text(".toast[data-severity=good]", wanted[len("Done "):])
        else:
            self.wait_text(".toast", wanted)

    def does(self, *presses, answer):
        for what in presses:
            self.press(what)
        self.wait_answer(answer)

    def wait_hint(self, wanted):
        """What the Screens tab says about the selection. A toast may lie over it."""
        self.wait_text("#selection-hint", wanted)

    def select(self, *screens):
        """Only these, on the Screens tab: each is a screen's ID, "room:NAME" or "wall:NAME"."""
        self.run("clearSelection()")
        for screen in screens:
            kind, _, name = screen.rpartition(":")
            self.press(f"#rooms [data-{kind or 'screen'}={json.dumps(name, ensure_ascii=False)}]")

    def switch(self, source, *screens, answer="Done"):
        """`source` is an ID, or None."""
        self.select(*screens)
        self.does(f"#sources [data-source='{source or ''}']", answer=answer)

    def act(self, label, press=None):
        """Presses a button of the action bar, which has the rarer ones under three dots."""
        press = press or self.press
        self.find("More actions")
        if self.run("return [...document.querySelectorAll('#actions .menu-items button')].some((e) => e.textContent === arguments[0])", label):
            press("More actions")
        press(label)

    def hold_timers(self, ms):
        """The page's timers of this length no longer run by themselves: their functions are in `held`."""
        self.run("const real = setTimeout; window.held = []; window.setTimeout = (act, ms, ...more) =>"
                 "ms === arguments[0] ? -held.push(() => act(...more)) : real(act, ms, ...more)", ms)

    def wait_notice(self, wanted):
        """Until the list under the problem button has this note. The list need not be open."""
        self.wait(f"the notice {wanted!r}", lambda: wanted in self.run("return byId('notices').textContent"))

    def set_theme(self, theme):
        """As the system's setting."""
        self.media(prefers_color_scheme=theme)
        self.wait(f"itself {theme}", lambda: self.run("return document.documentElement.dataset.theme") == theme)

    def axe_findings(self, *rules):
        """Of these rules, or of all."""
        if not self.run("return 'axe' in window"):
            self.devtools("Runtime.evaluate", expression=AXE.read_text())
        self.command("POST", "/timeouts", {"script": None})
        options = {"resultTypes": ["violations"], "preload": False, "selectors": False, **({"runOnly": rules} if rules else {})}
        return self.run("return axe.run(arguments[0]).then((result) => result.violations.map("
                        "({id, nodes}) => [id, nodes[0].html, nodes[0].failureSummary]))", options)

    def findings(self, axe=True, long_names=()):
        self.settle()
        return text_audit.findings(self, long_names) | layout_audit.findings(self) | {"axe": axe and self.axe_findings()}

    def audit(self, what="the page", axe=True, long_names=()):
        """Neither layout_audit, text_audit nor axe-core finds anything."""
        equal({kind: faults for kind, faults in self.findings(axe, long_names).items() if faults}, {}, what)
