"""Updates that follow the image that was built."""

import os
import pathlib
import shutil

import updates
from lab import ROOT, Lab, command
from pc import IMAGE

KEY = pathlib.Path(os.environ.get("IMAGE_KEY", ROOT / "update-key.pem"))


class NextUpdate:
    """`own` is the image's update, of version `old`. `good` is the same system with version `new`."""

    def __init__(self, lab: Lab) -> None:
        self.parts = lab.dir / "parts"
        self.parts.mkdir()
        lab.on_close(lambda: shutil.rmtree(self.parts))
        self.own = next(IMAGE.parent.glob("yoke-*.update")).read_bytes()
        self.old = updates.unpack(self.own, self.parts)
        release, built = self.old.split("-")
        self.new = f"{release}-{int(built) + 1}"
        self.entry = (self.parts / "conf").read_text().replace(self.old, self.new)
        self.good = self.rebuild()

    def rebuild(self) -> bytes:
        tree, root = self.parts / "tree", self.parts / "root"
        command(["unsquashfs", "-quiet", "-dest", tree, root])
        release = tree / "usr/lib/os-release"
        release.write_text(release.read_text().replace(self.old, self.new))
        shutil.rmtree(tree / "usr/lib/firmware")  # less to send
        command(["mksquashfs", tree, root, "-noappend", "-quiet", "-comp", "zstd", "-Xcompression-level", "1"])
        return self.pack(self.entry)

    def pack(self, entry: str) -> bytes:
        """With the files that are now in `parts`."""
        (self.parts / "conf").write_text(entry)
        return updates.pack(self.parts, KEY, self.new)
