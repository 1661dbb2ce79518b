"""The password is lost, or the first box is, and there is no backup."""

import hmac
import http.client
import json
import ssl
import subprocess
import time

from api import Client
from box_host import FAKE_ENCODER, PORT, BoxHost
from case import equal, true
from lab import DEADLINE_S, wait_for

PASSWORD = "correct horse battery"
NEW_CODE = "7KQ2-M9XD-4TFB"
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE


class Owner:
    """Starts a site on the first box, and adopts all."""

    def __init__(self, lab, *names):
        self.laptop = lab.host("laptop")
        self.boxes = [BoxHost(lab, name, encoder=FAKE_ENCODER).boot() for name in names]
        self.first = self.boxes[0]
        self.first_code = self.first.code
        self.follow(self.enter(self.first, self.first_code)).call("PUT", "/accounts/admin", {"password": PASSWORD})
        self.sign_in()
        for box in self.boxes:
            self.adopt(box)

    def enter(self, box, code, **more):
        """The setup page's reply; None if the page only redirects."""
        with self.laptop.entered():
            connection = http.client.HTTPSConnection(box.host.address, timeout=4 * DEADLINE_S, context=TLS)
            connection.connect()
        connection.request("POST", "/start", json.dumps({"code": code, "time": int(time.time()), **more}))
        response = connection.getresponse()
        return None if response.status == 307 else json.loads(response.read())

    def client(self):
        return Client(self.laptop, address=self.first.host.address, tls=TLS)

    def follow(self, reply):
        return self.client().sign_in(token=reply["link"].split("#token=")[1])

    def sign_in(self, password=PASSWORD):
        wait_for("the web UI", lambda: self.first.listens(9755))
        self.call = self.client().sign_in(name="admin", password=password).call

    def adopt(self, box):
        self.call("POST", "/boxes", {"code": box.code, "name": box.host.name.title(), "address": box.host.address})

    def make_code(self):
        code = self.call("POST", "/recovery-code", {"password": PASSWORD})["code"]
        self.call("PUT", "/recovery-code", {"code": code})
        return code

    def recovery(self):
        return self.call("GET", "/state")["boxes"]["recovery"]

    def wait_copies(self):
        wait_for(
            "every box holds the newest copy",
            lambda: self.recovery()["is_current"],
            90 + DEADLINE_S,
            explain=self.recovery,
        )


def copy_file(box):
    return box.state_file.parent.parent / "yoke-sealed/copy"


def psk_of(code):
    """By the reference, and RFC 5869."""

    def derive(secret, purpose):
        return hmac.digest(hmac.digest(bytes(32), secret.encode(), "sha256"), purpose + b"\1", "sha256").hex()

    return derive(derive(code.replace("-", ""), b"yoke recovery sealing key"), b"yoke sealed copy psk")


def ask(owner, box, code, request, identity="copy"):
    """The reply's line and payload; None if the handshake fails."""
    argv = [
        "openssl",
        "s_client",
        "-quiet",
        "-connect",
        f"{box.host.address}:{PORT}",
        "-psk",
        psk_of(code),
        "-psk_identity",
        identity,
    ]
    out = subprocess.run(
        owner.laptop.inside(argv),
        input=json.dumps({"request": request}).encode() + b"\n",
        capture_output=True,
        check=False,
        timeout=2 * DEADLINE_S,
    ).stdout
    line, _, payload = out.partition(b"\n")
    return (json.loads(line), payload) if out else None


def test_a_new_code_in_yoke_txt_signs_in_once_and_only_on_the_first_box(lab):
    owner = Owner(lab, "office", "bar")
    office, bar = owner.boxes

    def start_with(box, code):
        box.cut_power()
        box.settings_file.write_text(f"code = {code}\n")
        box.boot()
        wait_for("the line is erased", lambda: code not in box.settings_file.read_text())

    start_with(bar, NEW_CODE)
    true(not bar.listens(443), "an ordinary box has no setup page")
    start_with(office, owner.first_code)
    equal(owner.enter(office, owner.first_code), None, "the code from the adoption")

    start_with(office, NEW_CODE)
    office.cut_power()
    office.boot()
    owner.sign_in()
    true("7KQ2" not in office.notice() + office.service.log(), "the code is not shown")
    true("not the box's code" in owner.enter(office, owner.first_code)["error"], "a wrong code")
    rescued = owner.follow(owner.enter(office, NEW_CODE))
    true(rescued.call("GET", "/state")["me"]["rescued"], "the page asks for a password")
    rescued.call("PUT", "/accounts/admin", {"password": "another long secret"})

    start_with(office, NEW_CODE)
    equal(owner.enter(office, NEW_CODE), None, "the used code")
    owner.sign_in("another long secret")
    true(
        "a new code in yoke.txt was used to sign in as admin"
        in [row.get("summary") for row in owner.call("GET", "/log")["rows"]],
        "the log",
    )


def test_boxes_keep_copies_that_only_the_code_fetches(lab):
    owner = Owner(lab, "office", "bar")
    bar = owner.boxes[1]
    old = owner.make_code()
    owner.wait_copies()
    reply, sealed = ask(owner, bar, old, "fetch")
    true(
        sealed.startswith(b"yokecpy1") and b"SQLite" not in sealed and b"admin" not in sealed, f"a sealed copy: {reply}"
    )
    for request in ("hello", "describe", "keep", "reset"):
        true("only fetch" in ask(owner, bar, old, request)[0]["error"], f"{request} under the copy's PSK")
    equal(
        (ask(owner, bar, old, "fetch", "key"), ask(owner, bar, "0" * 24, "fetch")),
        (None, None),
        "other identities and codes",
    )

    bar.cut_power()
    new = owner.make_code()
    wait_for(
        "the box is named",
        lambda: [(box["name"], bool(box["problem"])) for box in owner.recovery()["missing"]] == [("Bar", True)],
    )
    equal(copy_file(bar).read_bytes()[64:], sealed, "a box that is off keeps the copy for the old code")
    bar.boot()
    late = BoxHost(lab, "patio", encoder=FAKE_ENCODER).boot()
    owner.adopt(late)
    wait_for("the boxes that were off or new", lambda: all(ask(owner, box, new, "fetch") for box in (bar, late)))
    equal(ask(owner, bar, old, "fetch"), None, "the old code")


def test_the_code_continues_the_site_from_the_newest_copy_that_opens(lab):
    owner = Owner(lab, "office", "bar", "patio", "den")
    office, bar, patio, den = owner.boxes
    code = owner.make_code()
    owner.wait_copies()
    old_copy = copy_file(patio).read_bytes()
    owner.call("PUT", "/salvos/Match", {"lines": [{"screen": bar.id, "source": f"{office.id}-test"}]})
    owner.wait_copies()

    for box in owner.boxes:
        box.cut_power()
    office.host.unplug()
    copy_file(patio).write_bytes(old_copy)
    copy_file(den).write_bytes(old_copy[:72] + b"\x7f" + old_copy[73:])  # the highest counter
    owner.first = spare = BoxHost(lab, "spare", encoder=FAKE_ENCODER).boot()

    def check(text=code):
        return owner.enter(spare, spare.code, restore=True, recovery_code=text, check=True)

    true("six groups of four" in check(code[:-1])["error"], "a mistyped code")
    true("No box responds" in check()["error"], "boxes that are off")
    den.boot()
    true("damaged or forged" in check()["error"], "only a forged copy")
    true("has a copy for this recovery code" in check("0" * 24)["error"], "a wrong code")
    bar.boot()
    patio.boot()
    found = check(code.lower())
    true(
        f"{patio.host.address} is older" in found["remark"] and f"{den.host.address} is damaged" in found["remark"],
        found,
    )
    equal(found.get("newer_copy"), None, "the claim of a copy that does not open")
    true(abs(found["backup_ms"] / 1000 - time.time()) < 3600, f"the copy's date: {found}")

    true("link" in owner.enter(spare, spare.code, restore=True, recovery_code=code), "the site continues")
    owner.sign_in()
    equal(owner.call("GET", "/salvos/Match")["lines"][0]["screen"], bar.id, "the preset")
    wait_for("new copies on the three boxes", lambda: owner.recovery()["holders"] == 3, explain=owner.recovery)
    true(copy_file(patio).read_bytes()[72:80] > old_copy[72:80], "the counter has risen")
    true(owner.client().sign_in(recovery_code=code).call("GET", "/state")["me"]["rescued"], "the code still signs in")
