"""Previews for a Venue: a fake service with pictures that the browser has drawn, and what a page shows of them."""

import base64

import fake_previews

# "quarters" is red, green, blue and yellow in reading order. A number is a scene.
DRAW = """const [kind] = arguments, canvas = Object.assign(document.createElement("canvas"),
    {width: 320, height: 180}), pen = canvas.getContext("2d");
const box = (style, ...place) => { pen.fillStyle = style; pen.fillRect(...place); };
if (kind === "noise") {
  for (let i = 0; i < 80 * 45; i++) box(`hsl(${i * 137}, 100%, ${i * i * 7 % 11 * 10}%)`,
      i % 80 * 4, Math.floor(i / 80) * 4, 4, 4);
} else if (kind === "quarters") {
  ["#f00", "#0f0", "#00f", "#ff0"].forEach((colour, i) => box(colour, i % 2 * 160, Math.floor(i / 2) * 90, 160, 90));
} else if (typeof kind === "number") {
  const sky = pen.createLinearGradient(0, 0, 0, 130);
  sky.addColorStop(0, `hsl(${200 + kind * 47}, 60%, 35%)`);
  sky.addColorStop(1, `hsl(${240 + kind * 47}, 80%, 80%)`);
  box(sky, 0, 0, 320, 180);
  pen.fillStyle = "#ffd";
  pen.arc(60 + kind * 53 % 200, 55, 20, 0, 7);
  pen.fill();
  for (let x = 0; x < 640; x++) box(`hsl(${100 + kind * 30}, 40%, ${x < 320 ? 38 : 22}%)`, x % 320,
      (x < 320 ? 100 : 130) + 18 * Math.sin(x / 37 + kind), 1, 180);
} else {
  box(kind, 0, 0, 320, 180);
}
return canvas.toDataURL("image/jpeg").split(",")[1]"""
# Of each such element: null without a visible picture, else its state and the nearest pure colour in its middle.
SHOWN = """return [...document.querySelectorAll(arguments[0])].map((e) => {
  const canvas = e.querySelector("canvas");
  if (!canvas?.checkVisibility()) return null;
  const copy = document.createElement("canvas").getContext("2d");
  copy.drawImage(canvas, -150, -80);
  const colour = [...copy.getImageData(0, 0, 1, 1).data].slice(0, 3).map((value) => value > 127 ? "f" : "0");
  return `${canvas.closest("[data-preview]").dataset.preview} #${colour.join("")}`;
})"""
# The texts that have no opaque background between themselves and a picture.
ON_PICTURE = """const found = [], walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT),
    range = new Range();
for (let node; (node = walker.nextNode());) {
  const button = node.parentElement.closest("button"), canvas = button?.querySelector("canvas");
  if (!node.data.trim() || !canvas?.checkVisibility()) continue;
  range.selectNodeContents(node);
  const text = range.getBoundingClientRect(), picture = canvas.getBoundingClientRect();
  let e = node.parentElement;
  while (e !== button && !getComputedStyle(e).backgroundColor.startsWith("rgb(")) e = e.parentElement;
  if (e === button && Math.min(text.right, picture.right) > Math.max(text.left, picture.left) &&
      Math.min(text.bottom, picture.bottom) > Math.max(text.top, picture.top)) found.push(node.data);
}
return found"""
ALL_DRAWN = """return [...previews.frames.values()]
    .every(({sourceId, isInView, drawn}) => !isInView || drawn || !sourceId ||
  !["old-agent", "unsupported", null].includes(previewStatus(sourceId).reason))"""


class Previews:
    """Not started. A source without a picture has no signal."""

    def __init__(self, venue, person):
        self.venue, self.person = venue, person
        self.groups, self.pictures = {}, {}
        self.service = fake_previews.FakePreviews(venue.control.host)
        self.service.respond = self._respond

    def _respond(self, request):
        picture = self.pictures.get(request.address)
        return (
            fake_previews.answer(request, picture)
            if picture
            else fake_previews.answer(request, b"no stream received; check the IGMP querier", fake_previews.NO_SIGNAL)
        )

    def send(self, source, kind, **members):
        """The source's stream shows this from now on; None: it has no signal."""
        group = self.groups.setdefault(source, f"239.10.0.{len(self.groups) + 1}")
        self.pictures[group] = kind is not None and base64.b64decode(self.person.run(DRAW, kind))
        fake_previews.announce(self.venue.crowd, source, group, **members)

    def send_all(self, *kinds):
        """The first sources show these, and the others a scene each."""
        sources = [node for node, body in self.venue.crowd.nodes.items() if body["role"] == "producer"]
        for number, source in enumerate(sources):
            self.send(source, kinds[number] if number < len(kinds) else number)

    def shown(self, selector):
        return self.person.run(SHOWN, selector)

    def wait(self, selector, *wanted):
        self.person.wait(f"{wanted} in {selector}", lambda: self.shown(selector) == list(wanted))

    def wait_all(self):
        """Until each frame in view has the picture that it can have."""
        self.person.settle()
        self.person.wait("all pictures", lambda: self.person.run(ALL_DRAWN))
