"""Resuming a presentation after an outage. test_control_presentations.c has the time limit."""

import signal

import api
from case import equal, true
from lab import wait_for
from presenting import ENDS, FIRST_END, PATH, START_WITH_SOUND, Presentation, Site, refusal

NEW_SCREEN = "changed: another screen would now show Laptop"


def end(talk, reason="silent"):
    talk.tell(FIRST_END + ENDS.index(reason))
    talk.wait_end(reason)
    return talk


def resume(talk, **body):
    return Presentation(talk.site, talk.client, resume=talk.number, **body)


def refused(talk, words, status=409, client=None, path=PATH):
    text = refusal(client or talk.client, status, path, resume=talk.number)
    true(words in text, f"{words!r} in {text!r}")


def announce(site, screen, **members):
    """Returns when the server has heard it, which a new name shows."""
    name = site.crowd.nodes[screen]["name"] + "x"
    site.crowd.update(screen, name=name, **members)
    wait_for("the announcement", lambda: site.control.devices()[screen]["name"] == name)


def test_resume_starts_one_presentation_and_switches_nothing(lab):
    site = Site(lab)
    talk = Presentation(site, site.anna)
    refused(talk, "wait: ", 429)
    end(talk)
    site.control.switch(["tv"], "sat")
    lost = resume(talk, sound=True)
    equal((lost.event, lost.number > talk.number), (START_WITH_SOUND, True), "the new presentation")
    answer = site.anna.call("POST", PATH, {"resume": talk.number, "sound": True})
    equal((answer["presentation"], answer["screens"]), (lost.number, []), "a repeated request")
    end(lost)
    second = resume(talk)
    equal((second.put(b"abc")["screens"], second.pipe.read()), ([], b"abc"), "after a second silence")
    end(second)
    refused(talk, "has presented")
    resume(second)


def test_resume_is_refused_after_a_stop_or_another_presenter(lab):
    site = Site(lab)
    talk = Presentation(site, site.anna)
    site.control.call("DELETE", PATH)
    refused(talk, "was stopped")
    refused(end(Presentation(site, site.anna), "bad-video"), "invalid video")
    for client, query in ((site.control, ""), (site.anna, "?presentation={}")):
        talk = end(Presentation(site, site.anna))
        true("ended" not in client.call("DELETE", PATH + query.format(talk.number)), "nothing was running")
        refused(talk, "was stopped")

    talk = end(Presentation(site, site.anna))
    for other in (0, talk.number - 1):
        site.anna.call("DELETE", f"{PATH}?presentation={other}")
    lost = resume(talk)
    site.anna.call("DELETE", f"{PATH}?presentation={talk.number}")
    lost.wait_end("stopped")
    refused(talk, "was stopped")

    talk = end(Presentation(site, site.anna))
    other = Presentation(site, site.staff("carl", "Bar", "Terrace"))
    refused(talk, "has presented")
    end(other)
    refused(talk, "has presented")


def test_only_who_may_stop_a_talk_can_prevent_its_resuming(lab):
    site = Site(lab)
    colleague = site.staff("carl", "Bar")
    talk = end(Presentation(site, site.anna))
    site.ben.call("DELETE", PATH)
    site.control.call("PUT", "/locks", {"screens": ["tv"]})
    colleague.call("DELETE", PATH)
    site.control.call("DELETE", "/locks/tv")
    talk = end(resume(talk))
    colleague.call("DELETE", PATH)
    refused(talk, "was stopped")


def test_resume_needs_the_session_and_the_rights_of_a_start(lab):
    site = Site(lab)
    token = api.token(site.control, "guests", "staff", ["Bar"])
    page, tablet = (api.Client(site.control.host).sign_in(token=token) for _ in range(2))
    talk = end(Presentation(site, page))
    refused(talk, "does not know", client=tablet)
    refused(talk, "does not know", path="/sources/sat/presentation")
    for number, status in ((0, 409), (-1, 409), (str(talk.number), 400), (None, 400)):
        refusal(page, status, resume=number)
    site.control.call("PUT", "/locks", {"screens": ["tv"]})
    refused(talk, "TV is locked")
    site.control.call("DELETE", "/locks/tv")
    site.control.call("PUT", "/accounts/guests", {"rooms": ["Terrace"]})
    refused(talk, "another room", 403)
    page.call("DELETE", "/session")
    refused(talk, "sign-in", 401)


def test_resume_reaches_only_screens_that_the_presenter_was_told_of(lab):
    site = Site(lab)
    root = site.control
    for offsets in ([], [0], [0, 0]):  # of batches whose answers are lost
        talk = Presentation(site, site.staff("carl", "Bar", "Terrace"))
        root.switch(["patio"], "laptop")
        for offset in offsets:
            talk.put(b"x", offset)
        refused(end(talk), NEW_SCREEN)
        root.switch(["patio"], "sat")

    lost = resume(talk)
    root.call("PUT", "/screens/patio", {"follows": "tv"})
    root.switch(["tv"], "sat")
    root.switch(["tv"], "laptop")
    refused(talk, NEW_SCREEN)
    refused(end(lost), NEW_SCREEN)

    root.switch(["tv"], "sat")
    talk = Presentation(site, site.staff("carl", "Bar", "Terrace"), screens=["tv"])
    root.switch(["tv"], "laptop")
    talk.put(b"x")
    talk.put(b"x")
    equal(resume(end(talk)).put()["screens"], ["patio", "tv"], "a screen and its follower, both announced")


def test_resume_counts_fallbacks(lab):
    site = Site(lab)
    site.control.switch(["patio"], "sat")
    announce(site, "patio", can=["fallback"], settings={"fallback": [1, "laptop"]})
    talk = end(Presentation(site, site.staff("carl", "Bar", "Terrace")))
    announce(site, "tv", showing="sat")
    talk = end(resume(talk))
    for members in ({"warnings": ["off-hours"]}, {"warnings": [], "state": "pending", "faults": ["no-stream"]}):
        announce(site, "patio", **members)
        refused(talk, NEW_SCREEN)
        equal(site.anna.call("POST", PATH, {"dry": True})["other_screens"], 1, "a dry run")

    announce(site, "patio", showing="laptop")
    talk = end(Presentation(site, site.staff("carl", "Bar", "Terrace")))
    del site.crowd.nodes["patio"]["showing"]
    announce(site, "patio")
    resume(talk)


def test_resume_is_refused_after_a_restart(lab):
    site = Site(lab)
    for number in (signal.SIGKILL, signal.SIGTERM):
        talk = end(Presentation(site, site.anna))
        site.control.process.signal(number)
        site.control.process.wait()
        site.control.start()
        site.connect_encoder()
        refused(talk, "may have restarted")
