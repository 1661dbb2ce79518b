"""Previews on the Screens tab and in Devices. `make pictures` audits more states."""

import sites
from case import equal, true
from device_panel import choose_setting, open_device
from preview_rig import ON_PICTURE, Previews
from venue import SIZES, Venue

RED, GREEN, BLUE, YELLOW = (f"fresh #{colour}" for colour in ("f00", "0f0", "00f", "ff0"))
TILES, BUTTONS = ".tile", "#sources .source"
# Counts the times that a picture disappears or is replaced by another element.
WATCH = """window.flickers = 0;
new MutationObserver((changes) => { flickers += changes.length; })
    .observe(document.querySelector(".tile .picture"), {attributeFilter: ["data-preview"], childList: true})"""
REMARKS = (
    "return [...document.querySelectorAll('#sources .source-words > small:not(.source-use)')]"
    ".map((e) => e.textContent).slice(0, 2)"
)
AGED = (
    "previewOf('sat').takenAt = Date.now() - 1000 * arguments[0]; refreshFrames(); "
    "return document.querySelector('.tile .picture').dataset.preview"
)
HIDE = (
    "Object.defineProperty(document, 'hidden', {value: arguments[0], configurable: true}); "
    "document.dispatchEvent(new Event('visibilitychange'))"
)


def test_a_picture_is_shown_only_where_it_is_true(lab):
    venue = Venue(lab, {"Bar": sites.numbered("TV", 4)}, ["Sat", "Laptop"], real=False, previews={"seconds": 2})
    crowd = venue.crowd
    venue.control.switch(["*"], "sat")
    with venue.page("admin", "admin") as admin:
        previews = Previews(venue, admin)
        previews.service.start()
        previews.send("sat", "#f00")
        previews.send("laptop", "quarters", private=True)
        previews.wait(TILES, *[RED] * 4)
        equal(previews.shown(BUTTONS), [RED, None, None], "the source buttons")
        equal(admin.run(REMARKS), ["", "No preview"], "the words on the buttons")

        admin.run(WATCH)
        previews.send("sat", "#0f0")
        previews.wait(TILES, *[GREEN] * 4)
        equal(admin.run("return flickers"), 0, "flicker")

        crowd.fail("bar-tv-2", "active", "packets are lost", ["packet-loss"])
        crowd.faults["bar-tv-3"] = {"display": "off"}
        crowd.faults["bar-tv-4"] = {"state": "pending", "faults": ["no-stream"], "showing": "laptop"}
        previews.wait(TILES, GREEN, GREEN, None, None)
        equal(admin.run(AGED, 0), "fresh", "a new picture")
        equal(admin.run(AGED, 14), "stale", "an old picture")
        previews.send("sat", None)
        admin.wait("the failure", lambda: admin.run("return previewStatus('sat').reason") == "no-signal")
        equal(admin.run(AGED, 0), "stale", "a new picture of a source that has since lost its signal")
        previews.wait(TILES, "stale #0f0", "stale #0f0", None, None)
        true(admin.run("return document.querySelector('.tile .preview-age').checkVisibility()"), "the age is shown")
        crowd.faults.clear()
        crowd.stop("sat")
        previews.wait(BUTTONS, None, None, None)

        open_device(admin, "sat")
        admin.wait_text("[data-field=Preview]", "The source is offline")
        open_device(admin, "laptop")
        admin.wait_text("[data-field=Preview]", "The source shows a desktop")
        choose_setting(admin, "Preview", "On")
        previews.wait(".device-view, [data-device=laptop]", RED, RED)
        admin.tab("screens")
        for number in range(4):
            crowd.update(f"bar-tv-{number + 1}", can=["bezel", "tile"])
        admin.wait("screens for a wall", lambda: admin.run("return screenList().every((screen) => screen.can.length)"))
        venue.control.call(
            "POST",
            "/switch",
            {
                "timeout_ms": 60000,
                "lines": [
                    {
                        "screen": f"bar-tv-{number + 1}",
                        "source": "laptop",
                        "tile": [2, 2, number // 2 + 1, number % 2 + 1],
                    }
                    for number in range(4)
                ],
            },
        )
        previews.wait(TILES, RED)
        admin.tab("devices")
        previews.wait("[data-device^=bar-tv]", RED, GREEN, BLUE, YELLOW)
        admin.tab("screens")
        previews.send("laptop", None, private=True, media={"group": "239.10.0.99", "port": 5004})
        admin.wait("that a working source has no preview", lambda: admin.run(REMARKS) == ["Offline", "No preview"])

        admin.run(HIDE, True)
        admin.wait("no request in progress", lambda: not admin.run("return previews.isLoading"))
        equal(
            admin.run(
                "const real = fetch, asked = []; fetch = (url) => asked.push(url); "
                "previewOf('laptop').dueAt = 0; model.status = 'live';"
                "tickPreviews(); loadPreviews(); fetch = real; return asked"
            ),
            [],
            "requests of a hidden page",
        )


def test_labels_stay_readable_on_sixty_screens_once_the_service_is_installed(lab):
    venue = Venue(lab, {}, [])
    for grow in sites.one, sites.six, sites.sixty:
        grow(venue)
    with venue.page() as anna:
        previews = Previews(venue, anna)
        previews.send_all("noise", "#fff", "#000")
        anna.wait_text("#problems summary", "problems")
        equal(
            (anna.texts(".preview"), [url for url in anna.requested() if "preview" in url]),
            ([], []),
            "without the service",
        )
        previews.service.start()
        previews.wait("[data-screen=bar-tv-5]", "fresh #fff")
        for size in SIZES:
            anna.resize(size)
            previews.wait_all()
            for scheme in ("light", "dark"):
                anna.media(prefers_color_scheme=scheme)
                anna.audit(f"{size}, {scheme}", axe=scheme == "light")
                equal(anna.run(ON_PICTURE), [], f"text on a picture at {size}, {scheme}")
            equal(
                set(previews.shown(".tile:is([data-tone=red], [data-tone=off])")),
                {None},
                f"pictures on dark screens at {size}",
            )
