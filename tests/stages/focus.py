"""Which files of tests concern each folder."""

STORED = "upgrade/promises"  # reads what the released drivers stored
BOXES = "tests/lib/box_host.py"
MAN_PAGES = "docs/man"  # their examples run the commands
DEMO_SITE = "tools/demo|tests/lib/demo_run.py"


def command(name: str) -> str:
    """An expression for the tests that run `yoke NAME`."""
    return rf'yoke[- ]{name}\b|"{name}"|{MAN_PAGES}'


# For a change to these paths, --since runs only the test files whose path or text matches the expression, or that use
# a rig that is one of its alternatives. The first matching row applies.
FOCUS = {
    "docs/man/*": MAN_PAGES,
    "src/drivers/command/*": "switcher",
    "src/drivers/igmp/*": f"{STORED}|igmp|{BOXES}",
    "src/drivers/input/*": rf'{STORED}|"input"|drivers/input|desk_|_desk|box_forms',
    "src/drivers/jap/*": rf"{STORED}|\bjap|_jap|appliance",
    "src/drivers/usbip/*": rf"{STORED}|usbip|import usb\b|box_forms",
    "src/page/box/*": "adopt|first.box|start a site",
    "src/page/control/boxes/*": r"every_tab|box_|_box|import box|adopt",
    "src/page/control/content/*": r"every_tab|\bContent\b|upload",
    "src/page/control/devices/*": r"every_tab|\bDevices\b|[Bb]ezel",
    "src/page/control/grid/*": "every_tab|[Gg]rid",
    "src/page/control/presets/*": "every_tab|[Pp]reset",
    "src/page/control/schedules/*": "every_tab|[Ss]chedule",
    "src/page/monitor/*": "every_tab|[Mm]onitor",
    "src/servers/box/* !src/servers/box/link/*": f"{BOXES}|{command('box')}",
    "src/servers/control/*boxes/*": BOXES,
    "src/servers/control/*alerts/*": "[Aa]lert|outage|problem_log",
    "src/servers/control/core/schedules/*": "[Ss]chedule",
    "src/servers/control/panels/*": "tests/lib/panel.py|[Vv]ideohub",
    "src/servers/control/restore/*": "restore|repair",
    "src/servers/control/*": f"tests/lib/control.py|{BOXES}|{DEMO_SITE}|{command('control')}",
    "src/servers/relay/*": f"tests/lib/relay.py|{command('relay')}",
    "src/servers/webhook/*": "webhook|mail",
    "src/snooper/*": f"[Ss]noop|{MAN_PAGES}",
    "src/tools/report/*": f"{BOXES}|{command('report')}",
    "src/tools/setup/*": f"tests/lib/installer.py|{BOXES}|{command('(add|change|remove|replace|scan)')}",
    "src/tv/display/*": "[Dd]isplay|power|cec|pjlink|projector|signage",
    "src/tv/*": "[Tt]uner|tv.channel|directv",
    "src/video/screen/* !src/video/screen/ts/*": f"yoke[- ](screen|player)|{MAN_PAGES}|{BOXES}|{DEMO_SITE}",
    "src/video/encoder/*": f"yoke-encoder|yoke-preview|{DEMO_SITE}",
    "src/video/*": rf"yoke-(encoder|gateway|preview|web)\b|{DEMO_SITE}",
}
# The rows for these folders narrow only the large suites. For the other stages, they are the subject.
PROGRAM_FOLDERS = "src/servers/* src/snooper/* src/tools/* src/tv/* src/video/*"
