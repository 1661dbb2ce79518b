"""All that the owner of a bar is told in a week with nightly power cuts."""

import os

from bars import NOTICED_S, Appliances, Bar, Boxes
from case import equal
from lab import PATIENCE, Lab, wait_for


def wait_tvs(bar: Bar, is_on: bool) -> None:
    wait_for(f"the TVs are on: {is_on}", lambda: set(bar.tvs_on()) == {is_on}, NOTICED_S, bar.control.devices)


def open_on_time(bar: Bar, day: str) -> None:
    bar.at(f"{day} 15:30")
    bar.set_power(True)
    bar.at(f"{day} 16:00")
    wait_tvs(bar, True)


def close_on_time(bar: Bar, day: str) -> None:
    bar.at(f"{day} 01:00")
    wait_tvs(bar, False)
    bar.set_power(False)


def close_early(bar: Bar, day: str) -> None:
    bar.at(f"{day} 23:00")
    bar.press("Close")
    wait_tvs(bar, False)
    bar.set_power(False)


def set_laptop(bar: Bar, is_plugged: bool) -> None:
    bar.plug_laptop(is_plugged)
    wait_for("the laptop is noticed", lambda: is_plugged != bool(bar.control.devices()["guest"]["verdict"]), NOTICED_S)


def show_laptop(bar: Bar, time: str) -> None:
    bar.at(time)
    set_laptop(bar, True)
    bar.control.switch(["tv-1"], "guest")


def run_week(bar: Bar) -> list[str]:
    bar.at("tue 16:00")
    wait_tvs(bar, True)
    show_laptop(bar, "tue 19:00")
    bar.at("tue 21:00")
    bar.control.switch(["tv-1"], "sat")
    set_laptop(bar, False)
    close_on_time(bar, "wed")

    open_on_time(bar, "wed")
    close_early(bar, "wed")
    bar.at("thu 01:00")

    bar.at("thu 16:00")  # staff come late
    bar.at("thu 16:30")
    bar.set_power(True)
    bar.at("thu 16:40")
    wait_tvs(bar, True)
    close_on_time(bar, "fri")

    open_on_time(bar, "fri")
    show_laptop(bar, "fri 19:00")
    bar.at("fri 21:00")
    set_laptop(bar, False)  # the guest leaves, and the TV stays dark
    bar.at("fri 22:00")
    bar.control.switch(["tv-1"], "sat")
    close_on_time(bar, "sat")

    open_on_time(bar, "sat")
    close_early(bar, "sat")
    bar.cut_server()
    bar.at("sun 16:03")
    bar.start_server()
    bar.set_power(True)
    wait_tvs(bar, True)
    close_on_time(bar, "mon")

    bar.at("mon 16:00")  # closed
    bar.at("next tue 01:00")
    open_on_time(bar, "next tue")
    bar.at("next tue 17:00")
    if "YOKE_TEST_FIGURES" in os.environ:
        print("\n".join(bar.messages))
    equal(bar.control.call("GET", "/alerts")["alerts"], [], "the open alerts")
    return bar.messages


def dark_tv(place: str) -> list[str]:
    summary = "source Guest: the source's input has no signal"
    return [
        f"Fri 21 h  Bar: {summary}; affects 1 screen (TV 1); check the cable and the device connected to the input "
        f"(guest {place})",
        f"Fri 22 h  Bar: resolved: {summary}; no TV shows it any more",
    ]


def test_with_boxes(lab: Lab) -> None:
    opening = "schedule Open could not run at 2031-01-09 16:00: no device is online"
    wanted = [
        f"Thu 16 h  Bar: {opening}; affects 3 screens (TV 1, TV 2, TV 3); check the devices' power, then the network "
        "switch, and the server's network cable and clock",
        f"Thu 16 h  Bar: resolved: {opening}",
        *dark_tv("on 10.77.0.6"),
    ]
    equal(run_week(Boxes(lab)), wanted, "the messages")


def test_with_appliances(lab: Lab) -> None:
    dead = {n: f"screen TV {n}: the device does not respond, or its response is invalid" for n in (1, 2, 3)}
    remedy = "check its power, its network cable and its address (tv-{0} at 10.78.0.{0}, agent on 10.77.0.1)"
    wanted = [
        *(f"Thu 16 h  Bar: {summary}; {remedy.format(n)}" for n, summary in dead.items()),
        *(f"Thu 16 h  Bar: resolved: {summary}" for summary in dead.values()),
        *dark_tv("at 10.78.0.5, agent on 10.77.0.1"),
    ]
    found = run_week(Appliances(lab))
    equal(sorted(found), sorted(wanted), "the messages")  # the receivers are noticed in any order


test_with_boxes.limit_s = test_with_appliances.limit_s = 1800 * PATIENCE
