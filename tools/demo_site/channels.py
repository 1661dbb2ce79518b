"""The demo's TV channels. Each draws one SVG frame for a phase from 0 to 1, and loops without a jump."""

import math
from collections.abc import Callable

WIDTH, HEIGHT = 640, 360
Channel = Callable[[float], str]


def wave(phase: float, cycles: int = 1, offset: float = 0) -> float:
    return math.sin(math.tau * cycles * phase + offset)


def rect(box: tuple[float, float, float, float], fill: str, radius: float = 0) -> str:
    x, y, width, height = box
    return f'<rect x="{x:.1f}" y="{y:.1f}" width="{width:.1f}" height="{height:.1f}" rx="{radius}" fill="{fill}"/>'


def circle(x: float, y: float, radius: float, fill: str) -> str:
    return f'<circle cx="{x:.1f}" cy="{y:.1f}" r="{radius:.1f}" fill="{fill}"/>'


def shape(path: str, fill: str) -> str:
    return f'<path d="{path}" fill="{fill}"/>'


def lines(path: str, colour: str = "#fffd", width: float = 2.5) -> str:
    return f'<path d="{path}" fill="none" stroke="{colour}" stroke-width="{width}" stroke-linecap="round"/>'


def text(x: float, y: float, size: int, words: str, fill: str = "#fff") -> str:
    return f'<text x="{x:.1f}" y="{y}" font-size="{size}" fill="{fill}">{words}</text>'


def placed(x: float, y: float, content: str, transform: str = "") -> str:
    return f'<g transform="translate({x:.1f} {y:.1f}) {transform}">{content}</g>'


def backdrop(*colours: str) -> str:
    """A gradient from top to bottom."""
    stops = "".join(
        f'<stop offset="{n / (len(colours) - 1)}" stop-color="{colour}"/>' for n, colour in enumerate(colours)
    )
    return f'<linearGradient id="back" x2="0" y2="1">{stops}</linearGradient>' + rect(
        (0, 0, WIDTH, HEIGHT), "url(#back)"
    )


def athlete(x: float, y: float, shirt: str, stride: float, scale: float) -> str:
    """Its feet are at x, y."""
    return placed(
        x,
        y,
        '<ellipse rx="9" ry="3" fill="#0004"/>'
        + lines(f"M{5 * stride:.1f} 0L0-13L{-5 * stride:.1f} 0", "#1b2230", 3.5)
        + lines(f"M{-7 - stride:.1f}-15L0-25L{7 + stride:.1f}-15", shirt, 3)
        + rect((-5, -26, 10, 15), shirt, 3)
        + circle(0, -30, 4, "#e0ac82"),
        f"scale({scale:.2f})",
    )


def football(phase: float) -> str:
    parts = [backdrop("#101c2c", "#2c4058")]
    parts += [
        circle(n * 37 % WIDTH, 5 + n * 13 % 58 + wave(phase, 8, n), 3, ("#d94a4a", "#dfe6ee", "#5b7ba6")[n % 3])
        for n in range(190)
    ]
    parts += [rect((80 * n, 66, 80, 16), ("#f2c230", "#1d5fc4")[n % 2]) for n in range(8)]
    parts += [shape(f"M{n * 54 - 4} 82h55L{n * 76 - 59} 360h-77z", ("#2f9e44", "#3bb152")[n % 2]) for n in range(12)]
    parts.append(
        lines("M56 98H584L660 340H-20ZM320 98V340M43 140H128L98 272H1M597 140H512L542 272H639M244 204a76 40 0 1 0 0-.1")
    )
    ball_x, ball_y = 320 + 190 * wave(phase), 215 + 65 * wave(phase, 2, 1)
    players = [
        (
            130 + n * 67 % 190 + 14 * wave(phase, 2, n),
            90 + n * 131 % 470 + (ball_x - 320) / 5 + 20 * wave(phase, 3, n),
            n,
        )
        for n in range(14)
    ]
    parts += [
        athlete(x, y, ("#e5322d", "#fff")[n % 2], wave(phase, 16, n), 0.6 + y / 400) for y, x, n in sorted(players)
    ]
    parts += [
        circle(ball_x, ball_y + 3, 6, "#0004"),
        circle(ball_x, ball_y - 18 * abs(wave(phase, 3)), 6, "#fff"),
        rect((350, 304, 262, 40), "#0b1424", 6),
        rect((436, 304, 90, 40), "#fff"),
        text(364, 333, 24, "ROV"),
        text(446, 333, 26, "2 - 1", "#0b1424"),
        text(540, 333, 24, "UTD"),
    ]
    return "".join(parts)


def tennis(phase: float) -> str:
    depth, side = wave(phase, 3), wave(phase, 2)
    x, y = 320 + side * (130 + 50 * depth), 190 + 115 * depth
    return "".join(
        [
            backdrop("#1873b8", "#2b9be0"),
            rect((0, 0, WIDTH, 44), "#0c2f57"),
            shape("M200 76H440L570 322H70Z", "#17509e"),
            lines("M200 76H440L570 322H70ZM230 76L132 322M410 76L508 322M213 118H427M163 244H477M320 118V244"),
            athlete(320 + 80 * side, 82, "#ff8a3d", wave(phase, 14), 1.4),
            shape("M120 142H520V176H120Z", "#06182c88"),
            lines("M120 176V142H520V176", "#fff", 4),
            circle(x, y, 5, "#0004"),
            circle(x, y - 16 - 44 * (1 - depth * depth), 7, "#e8ff47"),
            athlete(300 + 170 * side, 338, "#fff", wave(phase, 14, 1), 2.4),
            rect((478, 14, 146, 66), "#06182c", 6),
            rect((572, 14, 52, 66), "#e8ff47", 6),
            text(492, 41, 22, "6  4"),
            text(492, 69, 22, "3  5"),
            text(582, 41, 22, "40", "#06182c"),
            text(582, 69, 22, "30", "#06182c"),
        ]
    )


def news(phase: float) -> str:
    parts = [backdrop("#04343c", "#0e9aa0"), circle(470, 140, 132, "#ffffff14"), circle(470, 140, 112, "#12306b")]
    for n in range(6):
        across = 112 * math.cos(math.pi * ((n / 6 + phase) % 1))
        parts.append(lines(f"M470 28A{abs(across):.1f} 112 0 0 {int(across > 0)} 470 252", "#8fc1ff", 2))
    parts += [
        lines(f"M{470 - math.sqrt(112**2 - y**2):.1f} {140 + y}h{2 * math.sqrt(112**2 - y**2):.1f}", "#8fc1ff", 2)
        for y in range(-84, 85, 42)
    ]
    parts += [
        text(36, 204, 84, "NEWS"),
        rect((42, 218, 96, 36), "#fff", 4),
        circle(60, 236, 6 + 2 * wave(phase, 6), "#c4162a"),
        text(74, 243, 21, "LIVE", "#c4162a"),
        rect((0, 268, WIDTH, 54), "#fff"),
        text(36, 305, 28, "Harbour bridge reopens today", "#14213d"),
        rect((0, 322, WIDTH, 38), "#14213d"),
    ]
    parts += [
        text(
            768 * (n - phase),
            348,
            19,
            "Ferries run on time  •  Sunny weekend ahead  •  Regatta on Sunday  •",
            "#ffd166",
        )
        for n in range(2)
    ]
    return "".join(parts)


def music(phase: float) -> str:
    parts = [backdrop("#16063a", "#5b1296", "#1a0740")]
    for n in range(24):
        height = (
            26
            + (70 + 30 * wave(phase, 16)) * abs(wave(phase, 3 + n % 5, n * 1.7))
            + 90 * math.sin(math.pi * (n + 0.5) / 24)
        )
        colour = f"hsl({185 + n * 7},95%,62%)"
        parts += [
            rect((22 + 25 * n, 280 - height, 19, height), colour, 6),
            f'<g opacity=".22">{rect((22 + 25 * n, 286, 19, height / 3), colour, 6)}</g>',
        ]
    return "".join([*parts, shape("M296 24v30l26-15z", "#fff"), text(334, 50, 30, "Friday night mix")])


def harbour(phase: float) -> str:
    def swell(level: int, colour: str, cycles: int) -> str:
        crest = "".join(
            f"L{x} {level + (level - 215) / 16 * wave(phase, cycles, x / 34 + level):.1f}"
            for x in range(0, WIDTH + 1, 10)
        )
        return shape(f"M0 {HEIGHT}{crest}V{HEIGHT}Z", colour)

    boat = shape("M-50 0H54L36 20H-36Z", "#2a1838") + shape("M4-6V-112L54-6ZM-4-6V-90L-44-6Z", "#fff4e0")
    lighthouse = shape("M-14 0L-9-84H9L14 0Z", "#fff4e0") + shape(
        "M-12-28L-11-50H11L12-28ZM-13-98L0-112L13-98Z", "#c2364a"
    )
    return "".join(
        [
            backdrop("#40307a", "#e8627c", "#ffc35c", "#ffc35c"),
            circle(330, 196, 86, "#fff3"),
            circle(330, 196, 60, "#fff2b8"),
            *(
                placed(
                    150 + 52 * n + 30 * wave(phase),
                    70 + n * 23 % 40,
                    lines(f"M-12 {-4 * wave(phase, 8, n):.1f}Q-5-7 0 0Q5-7 12 {-4 * wave(phase, 8, n):.1f}", "#2a1838"),
                )
                for n in range(3)
            ),
            placed(560, 196, lighthouse + rect((-8, -98, 16, 14), "#ffe066")),
            shape("M430 232Q500 176 570 188T640 176V232ZM0 232V186Q70 170 170 232Z", "#4a2a5e"),
            swell(228, "#2f7f9e", 1),
            *(
                rect((284 + 9 * n + 10 * wave(phase, 3, n * 2), 234 + 8 * n, 92 - 18 * n, 3), "#ffe9a8", 2)
                for n in range(4)
            ),
            swell(268, "#216787", -2),
            placed(190 + 90 * wave(phase), 280, boat, f"rotate({4 * wave(phase, 3):.1f})"),
            swell(298, "#184f70", 2),
            swell(332, "#103a58", -3),
        ]
    )


def menu(phase: float) -> str:
    parts = [
        backdrop("#2b1d12", "#120c08"),
        circle(138, 190, 124, "#f59f0022"),
        lines("M196 150h22q16 0 16 16v56q0 16-16 16h-22", "#fdebc8", 13),
        rect((70, 104, 128, 186), "#fdebc8", 14),
        rect((78, 110, 112, 168), "#f59f00", 8),
    ]
    parts += [
        circle(90 + n * 37 % 90, 270 - 150 * ((phase * (2 + n % 3) + n / 7) % 1), 3 + n % 3, "#ffe08a")
        for n in range(14)
    ]
    parts += [circle(82 + 26 * n, 104 - n % 2 * 10, 23, "#fffaf0") for n in range(5)]
    parts += [
        text(290, 92, 46, "Happy hour", "#ffb938"),
        rect((280, 128 + 50 * int(phase * 4), 340, 46), "#ffffff22", 8),
    ]
    for n, (dish, price) in enumerate(
        (("Pale ale", "4.50"), ("Lemonade", "3.00"), ("Nachos", "6.50"), ("Fish tacos", "8.00"))
    ):
        parts += [text(294, 161 + 50 * n, 28, dish), text(538, 161 + 50 * n, 28, price, "#ffb938")]
    return "".join(parts)


def frame(channel: Channel, phase: float, width: int, height: int) -> str:
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {WIDTH} {HEIGHT}" '
        f'xml:space="preserve" font-family="DejaVu Sans, sans-serif" font-weight="bold">{channel(phase)}</svg>'
    )
