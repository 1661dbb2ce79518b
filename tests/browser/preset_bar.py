"""The presets' buttons on the Screens tab."""

from case import equal, true
from content import take_shot
from lab import Lab
from venue import SIZES, Venue
from week_view import DAILY

NAMES = ("Open", "Close", "Happy hour", "Quiz night", "Champions League Tuesday", "Brunch", "Karaoke", "Cleaning")
# The share of each button that is in sight.
SHARES = """const bar = byId("salvo-buttons").getBoundingClientRect();
return [...byId("salvo-buttons").children].map((e) => {
  const box = e.getBoundingClientRect(), overlap = (from, to) =>
      Math.max(0, Math.min(box[to], bar[to]) - Math.max(box[from], bar[from]));
  return Math.round(100 * overlap("left", "right") * overlap("top", "bottom") / box.width / box.height);
})"""
ROWS_AND_CUTS = """const bar = byId("salvo-buttons");
return [new Set([...bar.children].map((e) => e.offsetTop)).size,
        [...bar.querySelectorAll(".cut")].filter((e) => e.scrollWidth > e.clientWidth).length]"""


def test_every_preset_is_in_sight(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"]}, ["Sport"], real=False)
    lines = [{"screen": "room:Bar", "source": "sport"}]
    with venue.page("admin") as admin:
        for names in (NAMES[:2], NAMES[:5], NAMES, [*NAMES, *(f"Event {number}" for number in range(32))]):
            for name in names:
                venue.put("salvos", name, lines=lines)
            venue.put("schedules", "Close", salvo="Close", days=DAILY, times=["23:30"])
            admin.wait("the presets", lambda names=names: len(admin.run(SHARES)) == len(names))
            for size in ((1280, 800), (820, 1180), *SIZES):
                admin.resize(size)
                take_shot(admin, f"presets-{len(names)}-{size[0]}")
                shares = set(admin.run(SHARES))
                if len(names) <= len(NAMES):
                    equal(shares, {100}, f"what is seen of {len(names)} presets at {size}")
                else:
                    true(any(25 < share < 75 for share in shares), f"a half row shows that there are more at {size}")
                if names == NAMES and size[0] >= 1280:
                    equal(admin.run(ROWS_AND_CUTS), [1, 0], f"the rows and cut names of {len(names)} presets at {size}")
                admin.audit(f"{len(names)} presets at {size}", axe=False, long_names=["Champions"])
        admin.find("Event 31")
