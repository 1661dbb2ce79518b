"""A browser screen behind a link with delay, jitter and outages."""

import time

import wifi
from lab import wait_for
from patio import in_both_browsers, is_audible


@in_both_browsers
def video_and_switches_survive_delay_and_outages(patio, tablet):
    link = wifi.Link(tablet.host)
    patio.film("red")
    patio.film("blue")
    patio.switch("red")
    patio.open(tablet)
    patio.wait_playing(tablet, "red")
    for seconds, colour in ((0, "blue"), (2, "red"), (5, "blue"), (10, "red")):
        with link.outage():
            patio.switch(colour)
            time.sleep(seconds)
        patio.wait_playing(tablet, colour)
        wait_for(f"sound after {seconds} s", lambda: is_audible(tablet))
