"""The stages of tests/all, in the order in which they start. stage.py describes the columns.

A stage also depends on the modules that its `sources` import, and on each file whose path is a string in them,
such as a page of the manual. A path in no row, such as the Makefile, selects all stages.
"""

from typing import Any

from focus import PROGRAM_FOLDERS
from stage import Stage

SRC = "src/* !src/README.md"
CORE = "src/lib/base/* src/core/*"
# The pages are embedded in the programs, but their scripts and styles matter only to a browser.
CODE = f"{SRC} !src/page/*.js !src/page/*.css"
RIGS = "tests/lib/* tests/preload/* tests/modules/*"
UNIT = "tests/unit/* tests/lib/suite.h tests/modules/* tests/preload/*"
SIM = (
    f"{CORE} src/servers/control/core/* src/lib/diagnosis/* src/servers/box/link/* "
    "src/shell/filter.* tests/sim/* tests/unit/control_rig.*"
)
INSTALLED = "debian/* systemd/* completions/*"
UPGRADE = f"{CODE} {RIGS} {INSTALLED} examples/container/compose.yaml image/* tests/upgrade/*"
DEMO = f"{CODE} tests/lib/* tools/demo*"
LINTED = "* !*.md !*.css !*.png !*.svg !docs/man/*"
SAN = "SAN=address,undefined"
JOBS = '-j "$(nproc)"'
PROGRAMS = "programs $(TEST_MODULES) $(TEST_TOOLS)"
UPGRADE_PROGRAMS = f"{PROGRAMS} $(patsubst tests/upgrade/%.c,$(BUILD)/tests/%,$(wildcard tests/upgrade/*.c))"

SUBJECTS = {
    **dict.fromkeys(["tests/netns", "tests/control", "tests/venue", "tests/browser"], ""),
    "tests/recovery": "src/servers/box/* src/servers/control/*",
    "tests/anywhere": f"{PROGRAM_FOLDERS} {RIGS}",  # it runs other suites
}


def check(name: str, paths: str, step: str = "", packages: str = "check", **more: Any) -> Stage:
    """A step of `make check`, unless `step_of` says otherwise."""
    tests = " -- {tests}" if more.pop("takes_tests", "lister" in more) else ""
    return Stage(name, f"tests/run {step or name}{tests}", packages, paths, **{"step_of": "check", **more})


def dev(name: str, paths: str, **more: Any) -> Stage:
    """A step of `make check-dev`."""
    return check(name, paths, group="check-dev", step_of="", **more)


def suite(folder: str, has_pauses: bool = True) -> dict[str, Any]:
    """The columns for a folder of Python tests."""
    return {
        "lister": f"{folder}/run --list",
        "sources": f"{folder}/*.py !{folder}/*/*",
        "runner": f"{folder}/run",
        "has_pauses": has_pauses,
        "subject": SUBJECTS.get(folder, PROGRAM_FOLDERS),
    }


def lab(release: int) -> Stage:
    return Stage(
        f"lab-{release}",
        f"make lab DEBIAN={release} TESTS='{{tests}}'",
        "lab",
        f"{CODE} {RIGS} systemd/* tests/lab/*",
        long=True,
        group="lab",
        **suite("tests/lab", has_pauses=False),
    )


CONTROL = f"{CODE} {RIGS} systemd/* image/* examples/recipes/* tests/control/*"
RECOVERY = f"{SRC} {RIGS} systemd/* image/* tests/recovery/* tests/upgrade/releases/*"
RECOVERY_BASICS = (
    "repair.a_truncated repair.a_failed_read replacement.a_new_box_gets stolen.nothing_on "
    "surroundings.a_tablet restore.an_old_backup without_tv"
)
VENUE = f"{CODE} {RIGS} systemd/* examples/* tests/venue/*"
RELAY = f"{CODE} {RIGS} tests/relay/*"
RELEASE = "tools/release/* tests/release/* tests/lib/*"
GATEWAY = f"{SRC} !src/page/control/* !src/page/box/* !src/page/monitor/* {RIGS} tests/gateway/*"
PRESENT = f"{SRC} !src/page/box/* !src/page/monitor/* {RIGS} tests/present/*"
SCREEN_BASICS = (
    "encoding.a_film_is_shown agents.active_means_a_picture media_capture.raw_formats_keep "
    "card_sound.identical_cards media_capture_modes.auto_takes_the_best web_content.a_page_over_https "
    "refresh.a_slower_tv_keeps low_delay.only_the_option low_delay.no_block "
    "unplugged_sound.the_sound_does_not_move recorded_images.images_and_pages "
    "recorded_images.images_and_videos visitor gpu_decoding.a_tile_keeps"
)
ANYWHERE = f"{CODE} {RIGS} tests/anywhere/* tests/netns/* tests/upgrade/* tools/demo*"
BROWSER = f"{SRC} {RIGS} systemd/* image/* tests/browser/* tools/demo*"

# Stages that run side by side must not install packages, or build the same files.
STAGES = [
    Stage("prepare", "make screen", "screen", long=True, is_setup=True),
    Stage(
        "debian",
        "tests/debian/run $(for text in {tests}; do echo --only $text; done) 13 12",
        "screen-test",
        "tests/debian/*",
        scans="*",
        long=True,
        goals="screen",
        nice=0,
    ),
    Stage(
        "mutants",
        "make mutants TESTS='{tests}'",
        "check",
        f"{SIM} {UNIT} tests/mutants/*",
        long=True,
        lister="tests/mutants/run --list",
        nice=19,
    ),
    Stage("same-traces", "make sim-same", "check fuzz", f"{CORE} tests/sim/*", long=True, nice=19),
    # The other stages spend much of their time waiting, which the linters use.
    Stage(
        "lint",
        "make lint",
        "lint",
        "tools/lint/* tests/check-*layers",
        scans=LINTED,
        incremental="make lint SINCE={since}",
        nice=19,
        builds_nothing=True,
    ),
    Stage(
        "format",
        "make check-format",
        "format",
        "tools/format/* .clang-format* tools/lint/*",
        scans=LINTED,
        incremental="tools/format/run --check {changed}",
    ),
    Stage(
        "scripts",
        "git grep -lE '^#!.*[/ ](ba|da)?sh$' | xargs shellcheck",
        "ci",
        ".ci/* .shellcheckrc",
        scans="* !src/* !*.md !*.py !*.c !*.h !*.png !*.svg !docs/man/*",
    ),
    # The upgrade tests play the recorded playlists with the encoder, and open the recorded links with the gateway.
    Stage(
        "build",
        f"make {JOBS} programs tests $BUILD/yoke-encoder $BUILD/yoke-gateway $BUILD/yoke-preview",
        "check encoder gateway preview",
        is_setup=True,
    ),
    # It uses virtual time, so it can run while the other steps wait.
    dev("sim-more", SIM, goals="$(SIM) $(SIM_CONTROL) $(SIM_FOLDER)", nice=5, shares_session=True),
    dev("check-pure", "src/core/* src/servers/control/core/* tests/check-pure tests/*.allow"),
    dev(
        "layers",
        "tests/check-words tests/check-fields tests/check-layers tests/check-cycles tests/lib/source_tree.py",
        scans="src/*",
        goals="programs",
    ),
    dev(
        "gen",
        "src/core/wire/* src/lib/net/network.h tools/gen-* tools/dissector.lua docs/wireshark/* "
        "docs/spec/extensions.md docs/reference/fault-codes.md",
        scans="src/*.def src/page/control/setting_defaults.js src/page/common/fault_table.js",
    ),
    dev("man", f"{CODE} tools/gen-man docs/man/* docs/reference/configuration.md", goals="programs"),
    dev(
        "docs",
        "*.md docs/* LICENSE tests/check-docs tests/check-openapi tests/check-recipes",
        scans="*",
        packages="docs",
    ),
    dev("protocol", "tests/check-protocol", scans="*", packages="docs"),
    dev("silent", f"{CODE} tests/check-silent", goals="programs"),
    dev("mutant-texts", "src/core/* src/servers/control/core/* tests/mutants/*", step="mutants"),
    dev(
        "makefile",
        "tests/makefile/* tests/lib/source_tree.py tests/lib/unittests.py tools/compile-commands "
        "tools/retry tools/uninstall debian/changelog CHANGELOG.md docs/install/*",
        scans="*.mk src/*.[ch] *.md docs/* examples/* systemd/*",
        goals="programs",
        takes_tests=True,
    ),
    dev(
        "stages",
        "tests/stages/* tests/lib/unittests.py tests/all tests/run tests/lib/short_selection.py docs/testing.md",
        packages="ci",
        takes_tests=True,
        nice=19,
        builds_nothing=True,
    ),
    dev("runners", "tests/runners/* tests/run tests/sim/run tests/lib/*", takes_tests=True),
    dev("bench", f"{CODE} !src/drivers/* bench/* tests/lib/* tests/preload/*", goals=f"{PROGRAMS} $(BENCH_PROGRAMS)"),
    # The steps of `make check-more`. They mostly wait, so they run beside those of `make check`.
    Stage(
        "check-more",
        "tests/run --more",
        "ci",
        scans="*",
        goals="programs check-more-programs",
        nice=0,
        shares_session=True,
    ),
    # The README's test command.
    Stage("check", "make check", "ci", scans="*"),
    check("scale", f"{CORE} tests/scale/* tests/sim/*", goals="$(SCALE)", step_of="check-more"),
    check("sim", SIM, goals="$(SIM) $(SIM_CONTROL) $(SIM_FOLDER)"),
    check(
        "unit",
        f"{CODE} {UNIT}",
        sources="tests/unit/*/test_*.c",
        subject=PROGRAM_FOLDERS,
        lister="tests/run --list-unit",
        goals="programs $(TEST_MODULES) $(or $(addprefix $(BUILD)/tests/,{tests}),$(UNIT_TESTS))",
    ),
    check(
        "corpus",
        f"{CODE} tests/fuzz/* tests/unit/control_rig.*",
        sources="tests/fuzz/fuzz_*.c",
        subject=PROGRAM_FOLDERS,
        takes_tests=True,
        goals="$(or $(addprefix $(BUILD)/corpus/,$(patsubst fuzz_%,%,{tests})),$(CORPUS_PROGRAMS))",
        step_of="check-more",
    ),
    check(
        "vectors",
        f"{CORE} tests/vectors/* tests/lib/* docs/protocol.md docs/spec/extensions.md",
        goals="$(BUILD)/tests/verdict",
    ),
    check(
        "wireshark",
        "docs/wireshark/* tests/wireshark/* tests/vectors/* tests/lib/*",
        packages="ci",
        step_of="check-more",
    ),
    check("systemd", "systemd/* tests/systemd/* tests/lib/skips.py docs/install/systemd.md", step_of="check-more"),
    check("loopback-demo", DEMO, packages="demo", goals="agent-programs"),
    check(
        "upgrade", UPGRADE, packages="ci", goals=UPGRADE_PROGRAMS, step_of="check check-more", **suite("tests/upgrade")
    ),
    check(
        "netns",
        f"{CODE} {RIGS} {INSTALLED} docs/man/* examples/*.json tests/netns/* tests/vectors/* tools/demo* "
        "docs/operate/monitoring.md",
        packages="ci",
        goals=PROGRAMS,
        step_of="check check-more",
        **suite("tests/netns"),
    ),
    Stage(
        "browser",
        "make browser TESTS='{tests}'",
        "browser engines",
        BROWSER,
        **suite("tests/browser"),
        nice=0,
        waits_for="sim-more check-more",
    ),
    # In the background, because it mostly waits for boxes to start and to fall silent.
    Stage(
        "recovery-basics",
        "make recovery-test TESTS='{tests}'",
        "control-test browser",
        RECOVERY,
        default=RECOVERY_BASICS,
        **suite("tests/recovery"),
        nice=0,
    ),
    Stage(
        "upgrade-middle",
        "tests/upgrade/middle/run {tests}",
        "ci",
        UPGRADE,
        goals=UPGRADE_PROGRAMS,
        **suite("tests/upgrade/middle"),
    ),
    Stage("control", "make control-test TESTS='{tests}'", "control-test", CONTROL, **suite("tests/control")),
    Stage("venue", "make venue-test TESTS='{tests}'", "control-test venue-test", VENUE, **suite("tests/venue")),
    Stage(
        "relay-basics", "make relay-test TESTS='{tests}'", "relay-test", RELAY, default="basics", **suite("tests/relay")
    ),
    Stage(
        "release-basics",
        "tests/release/run {tests}",
        "release-basics",
        RELEASE,
        default="basics",
        **suite("tests/release", has_pauses=False),
    ),
    Stage(
        "manual",
        "tests/release/run web_manual",
        "manual-test",
        f"tools/manual/* {RELEASE}",
        scans="*.md docs/*",
    ),
    Stage(
        "gateway-basics",
        "make gateway-test TESTS='{tests}'",
        "gateway-test",
        GATEWAY,
        default="basics limits.wrong_links links.a_ticket",
        **suite("tests/gateway"),
    ),
    Stage(
        "present-basics",
        "make present-test TESTS='{tests}'",
        "present-test",
        PRESENT,
        default="a_slide_is_shown_until_stop",
        **suite("tests/present"),
    ),
    Stage(
        "try",
        "make try-test TESTS='{tests}'",
        "try-test",
        f"{SRC} {RIGS} tests/trial/* tools/try tools/demo_site/*",
        **suite("tests/trial", has_pauses=False),
    ),
    Stage(
        "screen-basics",
        "make screen-basics TESTS='{tests}'",
        "screen-basics",
        f"{SRC} {RIGS} tests/screen/*",
        default=SCREEN_BASICS,
        **suite("tests/screen"),
    ),
    Stage(
        "anywhere-basics",
        "make anywhere-test TESTS='{tests}'",
        "check demo-site anywhere-test",
        ANYWHERE,
        default="basics",
        **suite("tests/anywhere", has_pauses=False),
    ),
    Stage("demo", "make demo", "demo", DEMO, sources="tools/demo", subject=PROGRAM_FOLDERS),
    Stage(
        "deb",
        "make deb",
        "deb",
        f"{SRC} {INSTALLED}",
        scans="*.md docs/*",
        long=True,
        output="build/deb",
        waits_for="browser lint stages",
    ),
    # -o deb: reuse the packages of the stage "deb".
    Stage(
        "package",
        "make -o deb package-test",
        "docs",
        f"{CODE} {INSTALLED} tests/package/* tests/lib/* tests/check-docs",
        scans="*.md docs/*",
        long=True,
        needs="deb",
    ),
    Stage("build-instrumented", f"make {JOBS} {SAN} programs tests", "check", long=True, is_setup=True),
    Stage("cover", "make cover", "check", f"{SIM} {UNIT} tests/cover*", long=True),
    Stage(
        "check-instrumented", f"make {SAN} check STAGES='{{tests}}'", "ci", scans="*", long=True, default="--product"
    ),
    Stage(
        "control-instrumented",
        f"make {SAN} control-test TESTS='{{tests}}'",
        "control-test",
        CONTROL,
        long=True,
        **suite("tests/control", has_pauses=False),
    ),
    Stage(
        "recovery-instrumented",
        f"make {SAN} recovery-test TESTS='{{tests}}'",
        "control-test browser encoder firefox",
        RECOVERY,
        long=True,
        **suite("tests/recovery", has_pauses=False),
    ),
    Stage(
        "venue-instrumented",
        f"make {SAN} venue-test TESTS='{{tests}}'",
        "control-test venue-test",
        VENUE,
        long=True,
        **suite("tests/venue", has_pauses=False),
    ),
    Stage(
        "relay-instrumented",
        f"make {SAN} relay-test TESTS='{{tests}}'",
        "relay-test",
        RELAY,
        long=True,
        default="basics broker",
        **suite("tests/relay", has_pauses=False),
    ),
    Stage(
        "gateway-instrumented",
        f"make {SAN} gateway-test TESTS='{{tests}}'",
        "gateway-test gateway-long",
        GATEWAY,
        long=True,
        default="basics limits links in_chromium",
        **suite("tests/gateway", has_pauses=False),
    ),
    Stage(
        "present-instrumented",
        f"make {SAN} present-test TESTS='{{tests}}'",
        "present-test",
        PRESENT,
        long=True,
        default="recorded bad_records a_slide_is_shown_until_stop",
        **suite("tests/present", has_pauses=False),
    ),
    Stage(
        "pauses",
        "make pauses TESTS='{tests}'",
        "ci control-test venue-test relay-test",
        f"{CONTROL} {VENUE} {RELAY} {INSTALLED} tests/netns/* tests/pauses/*",
        scans="docs/*",
        long=True,
    ),
    lab(12),
    lab(13),
    Stage(
        "booted",
        "make -o deb booted-test TESTS='{tests}'",
        "lab",
        f"{CODE} {INSTALLED} tests/booted/* !tests/booted/usb/* tests/lab/* tests/lib/*",
        long=True,
        needs="deb",
        nice=5,
    ),
    Stage(
        "usb-page",
        "tests/booted/usb/run {tests}",
        "deb lab",
        f"{CODE} {INSTALLED} tests/booted/usb/* tests/lab/* tests/lib/* docs/devices/usb.md",
        long=True,
        needs="deb",
        **suite("tests/booted/usb", has_pauses=False),
    ),
    Stage(
        "container",
        "make -o deb container-test TESTS='{tests}'",
        "container-test",
        f"{CODE} {RIGS} {INSTALLED} examples/container/* tests/container/*",
        long=True,
        needs="deb",
        **suite("tests/container", has_pauses=False),
    ),
    Stage("model", "make model", "model", "docs/model/* !*.md", long=True, nice=10),
    Stage(
        "cross",
        "tests/cross/run {tests}",
        "cross",
        f"{CODE} {UNIT} tests/cross/* tests/lib/*",
        long=True,
        default="arm64 armhf",
        nice=5,
    ),
    Stage(
        "screen",
        "make -o deb screen-test TESTS='{tests}'",
        "screen-test",
        f"{SRC} {RIGS} {INSTALLED} image/* tests/screen/* tests/lab/* "
        "tests/netns/*.c tests/upgrade/releases/* tools/demo*",
        long=True,
        needs="deb",
        **suite("tests/screen"),
    ),
    Stage("pictures", "make pictures TESTS='{tests}'", "browser", BROWSER, long=True),
    Stage(
        "upgrade-packages",
        "tests/upgrade/packages",
        "deb screen-test",
        UPGRADE,
        long=True,
        goals=UPGRADE_PROGRAMS,
        needs="deb",
    ),
    Stage(
        "mixed-site",
        "tests/upgrade/mixed/run {tests}",
        "deb screen-test",
        UPGRADE,
        long=True,
        goals=f"{UPGRADE_PROGRAMS} $(addprefix $(BUILD)/yoke-,encoder gateway player.so)",
        **suite("tests/upgrade/mixed"),
    ),
    Stage("relay", "make relay-test TESTS='{tests}'", "relay-test", RELAY, long=True, **suite("tests/relay")),
    Stage(
        "gateway",
        "make gateway-test TESTS='{tests}'",
        "gateway-test gateway-long",
        GATEWAY,
        long=True,
        **suite("tests/gateway"),
    ),
    Stage(
        "present",
        "make present-test TESTS='{tests}'",
        "present-test gateway-long",
        PRESENT,
        long=True,
        **suite("tests/present"),
    ),
    Stage(
        "recovery",
        "make recovery-test TESTS='{tests}'",
        "control-test browser encoder firefox",
        RECOVERY,
        long=True,
        **suite("tests/recovery"),
    ),
    Stage(
        "anywhere",
        "make anywhere-test TESTS='{tests}'",
        "check demo-site anywhere-test",
        f"{ANYWHERE} {UNIT}",
        long=True,
        default="readme",
        **suite("tests/anywhere", has_pauses=False),
    ),
    Stage("debian-testing", "tests/debian/run testing", "roots", "tests/debian/*", scans="*", long=True),
    Stage("used-computer", "tests/anywhere/run used_computer", "roots gateway-test", scans="*", long=True),
    Stage(
        "clients",
        "make clients-test TESTS='{tests}'",
        "clients-test",
        f"{CODE} {RIGS} tests/clients/*",
        long=True,
        **suite("tests/clients", has_pauses=False),
    ),
    Stage(
        "week",
        "make week-test TESTS='{tests}'",
        "control-test",
        f"{CODE} {RIGS} tests/week/*",
        long=True,
        **suite("tests/week", has_pauses=False),
    ),
    Stage(
        "sandbox-on-armhf",
        "make devices-armhf",
        "devices-armhf",
        f"{CORE} src/lib/media/* src/video/screen/* src/video/encoder/* systemd/* "
        "tests/devices/* tests/cross/* tests/lab/* tests/lib/*",
        long=True,
    ),
    Stage(
        "release",
        "make release-test TESTS='{tests}'",
        "screen release-test",
        f"{SRC} {INSTALLED} {RELEASE} tools/manual/* image/* tests/image/* tests/screen/readme.py",
        long=True,
        default="contents bare_debian",
        **suite("tests/release", has_pauses=False),
    ),
    # Alone, because its emulated boxes need both processors.
    Stage(
        "image",
        "make image-test TESTS='{tests}'",
        "image-test",
        f"{SRC} {RIGS} {INSTALLED} image/* tools/release/* tests/image/* tests/browser/*.py",
        long=True,
        **suite("tests/image", has_pauses=False),
        waits_for="*",
    ),
]
