"""An X client that animates a desktop: columns of colored boxes and text that scroll, and a stamp that counts."""

import ctypes
import random
import string
import struct
import time

from lab import LabError
from media import stamp
from media.display import Display

STAMP_INTERVAL_S = 0.002
STAMPS_PER_SCROLL = 8
KEYSTROKE_GAP_S = (0.1, 0.4)
SCROLL_STEPS = (3, -2, 5, -7)  # pixels, for each column
DEPTH = 24
WHITE = 0xFFFFFF


class Painter:
    """The picture depends only on the stamp's number, so any of them can be painted again. While typing, only
    the stamp changes."""

    def __init__(self, display: Display, is_typing: bool) -> None:
        self.display = display
        self.painted_at: list[float] = []  # by number
        self._due = 0.0
        self._typist = random.Random(0) if is_typing else None
        self._width, self._height = display.dimensions.width, display.dimensions.height - stamp.HEIGHT
        self._xlib = ctypes.CDLL("libX11.so.6")
        self._xlib.XOpenDisplay.restype = ctypes.c_void_p
        self._connection = ctypes.c_void_p(self._xlib.XOpenDisplay(display.display.encode()))
        if not self._connection:
            raise LabError(f"cannot open the X display {display.display}")
        display.lab.on_close(lambda: self._xlib.XCloseDisplay(self._connection))
        self._window = self._handle("XDefaultRootWindow")
        self._context = self._handle("XDefaultGC", 0)
        self._xlib.XSetGraphicsExposures(self._connection, self._context, False)
        self._page = self._handle("XCreatePixmap", self._window, self._width, 2 * self._height, DEPTH)
        self._draw_page()

    def _handle(self, function: str, *arguments: object) -> ctypes.c_void_p:
        call = getattr(self._xlib, function)
        call.restype = ctypes.c_void_p
        return ctypes.c_void_p(call(self._connection, *arguments))

    def _set_color(self, color: int) -> None:
        self._xlib.XSetForeground(self._connection, self._context, ctypes.c_ulong(color))

    def _fill(self, target: ctypes.c_void_p, color: int, *boxes: tuple[int, int, int, int]) -> None:
        self._set_color(color)
        packed = b"".join(struct.pack("hhHH", *box) for box in boxes)
        self._xlib.XFillRectangles(self._connection, target, self._context, packed, len(boxes))

    def _draw_page(self) -> None:
        """Draws it twice, one below the other, so that scrolling can wrap around."""
        generator = random.Random(0)
        self._fill(self._page, WHITE, (0, 0, self._width, self._height))
        for _ in range(self._width * self._height // 600):
            x, y = generator.randrange(-60, self._width), generator.randrange(-20, self._height)
            color = generator.getrandbits(DEPTH)
            text = "".join(generator.choices(string.ascii_lowercase, k=generator.randrange(2, 12))).encode()
            self._fill(self._page, color, (x, y, generator.randrange(20, 120), generator.randrange(14, 60)))
            self._set_color(color ^ 0x808080)
            self._xlib.XDrawString(self._connection, self._page, self._context, x + 3, y + 11, text, len(text))
        self._xlib.XCopyArea(
            self._connection, self._page, self._page, self._context, 0, 0, self._width, self._height, 0, self._height
        )

    def _scroll(self, number: int) -> None:
        width = self._width // len(SCROLL_STEPS)
        for column, step in enumerate(SCROLL_STEPS):
            x, y = column * width, number // STAMPS_PER_SCROLL * step % self._height
            self._xlib.XCopyArea(
                self._connection, self._page, self._window, self._context, x, y, width, self._height, x, 0
            )

    def _paint(self, number: int, scrolls: bool) -> None:
        cell = self._width // stamp.CELLS
        self._xlib.XGrabServer(self._connection)  # no capture sees half of it
        if scrolls:
            self._scroll(0 if self._typist else number)
        self._fill(self._window, 0, (0, self._height, self._width, stamp.HEIGHT))
        self._fill(
            self._window,
            WHITE,
            *(
                (index * cell, self._height, cell, stamp.HEIGHT)
                for index, level in enumerate(stamp.encode(number))
                if level
            ),
        )
        self._xlib.XUngrabServer(self._connection)
        self._xlib.XFlush(self._connection)

    def tick(self) -> None:
        """Paints the next number if it is due."""
        if (now := time.monotonic()) >= self._due:
            self._due = (
                now + self._typist.uniform(*KEYSTROKE_GAP_S)
                if self._typist
                else (now // STAMP_INTERVAL_S + 1) * STAMP_INTERVAL_S
            )
            number = len(self.painted_at)
            self._paint(number, number == 0 if self._typist else number % STAMPS_PER_SCROLL == 0)
            self.painted_at.append(time.monotonic())

    def original(self, number: int) -> bytes:
        """The pixels of the desktop when it showed that number. Disturbs the animation, so call it afterward."""
        self._paint(number, True)
        self._xlib.XSync(self._connection, False)
        return self.display.eye.picture()
