"""How tests use a device's panel in the Devices tab."""

PANEL = ".device-panel"


def field(label):
    """The selector of a setting's control."""
    return f"[data-field='{label}'] :is(input, select, button)"


def open_device(person, key, advanced=False):
    person.tab(f"devices/{key}")
    person.wait(
        f"the panel of {key}",
        lambda: person.run("return document.querySelector('.device[aria-current]')?.dataset.device") == key,
    )
    if advanced and not person.run("return document.querySelector('.device-panel .setting-group').open"):
        person.press(".device-panel .setting-group > summary")


def choose_setting(person, label, text):
    place = person.wait(
        f"the option {text}",
        lambda: person.run(
            "return [...document.querySelector(arguments[0]).options].findIndex((e) => e.text === arguments[1]) + 1",
            field(label),
            text,
        ),
    )
    person.find(field(label))
    person.click(f"{field(label)} option:nth-child({place})")


def listed(person):
    return person.run("return [...document.querySelectorAll('a.device')].map((e) => e.dataset.device)")
