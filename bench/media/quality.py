"""Picture quality: the SSIM of a screen's picture against the desktop picture with the same stamp."""

import dataclasses
import pathlib
import re
import time

from lab import LabError, command
from media.display import Display, Size
from media.painter import Painter
from media.studio import Studio
from media.summary import mean

SCREENSHOT_INTERVAL_S = 0.25
# The matrix must be the encoders': with another one, errors of the subsampled chroma would count as luma.
LUMA = "scale=out_color_matrix=bt601,format=yuv444p,extractplanes=y"
RGB = "format=gbrp"


@dataclasses.dataclass(frozen=True)
class Ssim:
    luma: float
    rgb: float


def take_screenshots(studio: Studio, display: Display, seconds: float) -> dict[int, bytes]:
    """By stamp, spread over that time."""
    screenshots: dict[int, bytes] = {}
    start = time.monotonic()

    def take(changed: list[Display]) -> None:
        if display in changed and time.monotonic() >= start + SCREENSHOT_INTERVAL_S * len(screenshots):
            number = display.sightings[-1].number
            if (pixels := display.screenshot()) and display.number() == number:
                screenshots[number] = pixels

    studio.watch(seconds, take)
    return screenshots


def ssim(painter: Painter, screenshots: dict[int, bytes]) -> list[Ssim]:
    """One value per screenshot."""
    if not screenshots:
        raise LabError("the screen showed no complete frame to compare")
    return compare(
        painter.display.folder,
        painter.display.dimensions,
        list(screenshots.values()),
        list(map(painter.original, screenshots)),
    )


def compare(folder: pathlib.Path, size: Size, pictures: list[bytes], originals: list[bytes]) -> list[Ssim]:
    shown, original = folder / "shown.raw", folder / "original.raw"
    shown.write_bytes(b"".join(pictures))
    original.write_bytes(b"".join(originals))
    raw = ["-f", "rawvideo", "-pix_fmt", "bgr0", "-s", str(size), "-i"]

    def measure(conversion: str) -> list[float]:
        graph = f"[0]{conversion}[shown];[1]{conversion}[original];[shown][original]ssim=stats_file=-"
        report = command(
            [
                "ffmpeg",
                "-nostdin",
                "-v",
                "error",
                *raw,
                shown,
                *raw,
                original,
                "-filter_complex",
                graph,
                "-f",
                "null",
                "-",
            ]
        )
        return [float(value) for value in re.findall(r"All:(\S+)", report)]

    return [Ssim(luma, rgb) for luma, rgb in zip(measure(LUMA), measure(RGB), strict=True)]


def figures(values: list[Ssim]) -> dict[str, float]:
    luma = [value.luma for value in values]
    return {"ssim": mean(luma), "ssim_min": min(luma), "ssim_rgb": mean([value.rgb for value in values])}
