"""The demo's 2x2 video wall: yoke's player on four X servers without a graphics card."""

import os
import pathlib
import subprocess
import tempfile

import clips
from lab import TOOL_LIMIT_S, Lab
from screen import USER, Screen

ROWS, COLUMNS = 2, 2
WIDTH, HEIGHT = 320, 180
GAP = 6  # pixels between two screens in the screenshot
SCREENSHOT = clips.FOLDER / "wall.png"


class Display(Screen):
    """A host with an X server and the player, which waits for its agent."""

    size = f"{WIDTH}x{HEIGHT}"

    def __init__(self, lab: Lab, node_id: str) -> None:
        self.name = self.node = node_id
        super().__init__(lab, has_agent=True, options=("ao=null", "hwdec=no", "vo=x11"))
        self.eye.ended = True  # its continuous polling would cost more CPU time than the player


def missing() -> str | None:
    """What the player needs and does not have here. It runs as a user of its own."""
    folder = pathlib.Path(tempfile.gettempdir())
    if os.statvfs(folder).f_flag & os.ST_NOEXEC or not all(
        each.stat().st_mode & 0o001 for each in (folder, *folder.parents)
    ):
        return "a TMPDIR in which other users can run programs"
    other_user = subprocess.run(
        ["setpriv", f"--reuid={USER}", "--clear-groups", "true"], capture_output=True, check=False
    )
    return "root" if other_user.returncode != 0 else None


def save_screenshot(displays: list[Display]) -> None:
    """All screens side by side, as they hang on the wall."""
    draft = SCREENSHOT.with_suffix(f".{os.getpid()}.part")
    subprocess.run(
        [
            "ffmpeg",
            "-nostdin",
            "-loglevel",
            "error",
            "-y",
            "-f",
            "rawvideo",
            "-pix_fmt",
            "bgr0",
            "-s",
            Display.size,
            "-i",
            "-",
            "-vf",
            f"tile={COLUMNS}x{ROWS}:margin={GAP}:padding={GAP}",
            "-c:v",
            "png",
            "-f",
            "image2pipe",
            draft,
        ],
        input=b"".join(display.eye.picture() for display in displays),
        check=True,
        timeout=TOOL_LIMIT_S,
        start_new_session=True,
    )
    clips.publish(draft, SCREENSHOT)
