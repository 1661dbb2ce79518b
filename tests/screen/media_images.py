"""A file source shows images and video frames as a viewer does: geometry, colour and transparency."""

import ctypes
import itertools
import struct
import zlib

import case
from file_source import HEIGHT, WIDTH, X264, FileSource, colour_name, ffmpeg, image, pixel

CARD = ((208, 40, 40), (32, 192, 64), (24, 24, 24), (232, 232, 232))  # its quarters, in reading order
QUARTERS = ((0.4, 0.25), (0.6, 0.25), (0.4, 0.75), (0.6, 0.75))
BLACK = (0, 0, 0)
# For each EXIF orientation, the stored quarter that each displayed quarter shows.
ORIENTATIONS = {1: "0123", 2: "1032", 3: "3210", 4: "2301", 5: "0213", 6: "2031", 7: "3120", 8: "1302"}
BT709 = (
    "scale=out_color_matrix=bt709,format=yuv444p,setparams=range=tv:"
    "color_primaries=bt709:color_trc=bt709:colorspace=bt709"
)


def pixels(colours):
    return b"".join((bytes(left) * 48 + bytes(right) * 48) * 27 for left, right in (colours[:2], colours[2:]))


def card(path, arguments="", colours=CARD):
    return ffmpeg(
        f"-f rawvideo -pix_fmt {'rgba' if len(colours[0]) == 4 else 'rgb24'} -s 96x54 -i - {arguments}",
        path,
        pixels(colours),
    )


def shown(path):
    with FileSource(path) as source:
        return source.frame()


def expect(path, colours=CARD, aspect=16 / 9, tolerance=7):
    frame = shown(path)
    found = [pixel(frame, *place) for place in QUARTERS]
    case.true(
        all(abs(a - b) <= tolerance for pair in zip(found, colours, strict=True) for a, b in zip(*pair, strict=True)),
        f"{path.name}: found {found}, wanted {colours}",
    )
    width = sum(max(pixel(frame, x / WIDTH, 0.25) + pixel(frame, x / WIDTH, 0.75)) > 14 for x in range(WIDTH))
    case.true(abs(width - HEIGHT * aspect) <= 5, f"{path.name}: the width is {width}")


def expect_oriented(path, orientation):
    expect(path, [CARD[int(at)] for at in ORIENTATIONS[orientation]], 9 / 16 if orientation > 4 else 16 / 9)


def write(path, data):
    path.write_bytes(data)
    return path


def tiff(tags, data=b"", order="<"):
    return (
        struct.pack(f"{order}2sHI", b"II" if order == "<" else b"MM", 42, 8 + len(data))
        + data
        + struct.pack(f"{order}H", len(tags))
        + b"".join(struct.pack(f"{order}HHIHH", tag, 3, 1, value, 0) for tag, value in sorted(tags.items()))
        + bytes(4)
    )


def tiff_image(colours, orientation=1):
    data, channels = pixels(colours), len(colours[0])
    return tiff(
        {
            256: 96,
            257: 54,
            258: 8,
            259: 1,
            262: 5 if channels == 4 else 2,
            273: 8,
            274: orientation,
            277: channels,
            278: 54,
            279: len(data),
        },
        data,
    )


def with_segment(jpeg, marker, data):
    return jpeg[:2] + struct.pack(">BBH", 0xFF, marker, len(data) + 2) + data + jpeg[2:]


def with_chunk(png, chunk):
    return png[:33] + struct.pack(">I", len(chunk) - 4) + chunk + struct.pack(">I", zlib.crc32(chunk)) + png[33:]


def test_exif_orientation_is_applied(lab):
    jpeg = card(lab.dir / "card.jpg", "-q:v 2").read_bytes()
    for orientation in ORIENTATIONS:
        exif = b"Exif\0\0" + tiff({274: orientation}, order="<>"[orientation % 2])
        expect_oriented(write(lab.dir / f"{orientation}.jpg", with_segment(jpeg, 0xE1, exif)), orientation)
    exif = tiff({274: 6})
    png = card(lab.dir / "card.png").read_bytes()
    webp = (
        b"WEBPVP8X"
        + struct.pack("<IIHxHx", 10, 8, 95, 53)
        + card(lab.dir / "card.webp", "-lossless 1").read_bytes()[12:]
        + b"EXIF"
        + struct.pack("<I", len(exif))
        + exif
    )
    expect_oriented(write(lab.dir / "6.png", with_chunk(png, b"eXIf" + exif)), 6)
    expect_oriented(write(lab.dir / "6.webp", b"RIFF" + struct.pack("<I", len(webp)) + webp), 6)
    expect_oriented(write(lab.dir / "6.tif", tiff_image(CARD, 6)), 6)
    expect(write(lab.dir / "bad-exif.jpg", with_segment(jpeg, 0xE1, b"Exif\0\0II*\0\xff\xff\xff\xff")))
    expect(write(lab.dir / "bad-value.png", with_chunk(png, b"eXIf" + tiff({274: 9}))))


def test_rotation_and_pixel_aspect_are_applied(lab):
    video = bytearray(card(lab.dir / "anamorphic.mp4", f"-vf scale=54:54,setsar=16/9,loop=4:1 {X264}").read_bytes())
    for orientation, (a, b, c, d) in {
        1: (1, 0, 0, 1),
        2: (-1, 0, 0, 1),
        3: (-1, 0, 0, -1),
        6: (0, 1, -1, 0),
        8: (0, -1, 1, 0),
    }.items():
        struct.pack_into(">5i", video, video.rindex(b"tkhd") + 44, a << 16, b << 16, 0, c << 16, d << 16)
        expect_oriented(write(lab.dir / f"{orientation}.mp4", video), orientation)
    expect(ffmpeg(f"-i {lab.dir}/anamorphic.mp4 -c copy -aspect 4:3", lab.dir / "container.mkv"), aspect=4 / 3)
    expect(card(lab.dir / "odd.jpg", "-vf scale=97:97,setsar=1 -pix_fmt yuvj420p -q:v 2"), aspect=1)
    case.equal(
        colour_name(pixel(shown(card(lab.dir / "dot.png", "-vf crop=1:1:0:0")), 0.5, 0.5)),
        "red",
        "an image of one pixel",
    )


def test_matrix_and_range_are_converted(lab):
    untagged = "setparams=colorspace=unknown"
    for name, arguments in {
        "untagged-sd.mp4": f"-vf format=yuv420p,{untagged}",
        "untagged-hd.mp4": f"-vf scale=1280:720:out_color_matrix=bt709,format=yuv420p,{untagged}",
        "bt709-sd.mp4": f"-vf {BT709} -colorspace bt709",
        "bt601-hd.mp4": "-vf scale=1280:720,format=yuv420p -colorspace smpte170m",
        "full.mp4": f"-s {WIDTH}x{HEIGHT} -pix_fmt yuvj420p",
        "full.mkv": f"-vf scale={WIDTH}:{HEIGHT}:out_range=pc,format=yuv420p -color_range pc -c:v ffv1",
        "full-10-bit.mkv": "-vf scale=out_range=pc,format=yuv422p10 -color_range pc -c:v ffv1",
        "16-bit.png": "-pix_fmt rgb48be",
        "palette.png": "-vf split[a][b];[a]palettegen[p];[b][p]paletteuse",
        "card.bmp": f"-s {WIDTH}x{HEIGHT}",
        "card.tga": "",
    }.items():
        expect(card(lab.dir / name, arguments))
    greys = [(level,) * 3 for level in (16, 235, 128, 60)]
    for pixel_format in ("gray", "gray16be", "ya8"):
        expect(card(lab.dir / f"{pixel_format}.png", f"-pix_fmt {pixel_format}", greys), greys, tolerance=3)
    expect(write(lab.dir / "cmyk.tif", tiff_image([(*(255 - value for value in colour), 0) for colour in CARD])))


def icc_profile(red, green, blue):
    """A matrix profile with a gamma of 2.2."""

    def xyz(values):
        return struct.pack(">4s4x3i", b"XYZ ", *(round(value * 65536) for value in values))

    white, curve = xyz((0.9642, 1, 0.8249)), struct.pack(">4s4xIH6x", b"curv", 1, 563)
    tags = {
        b"rXYZ": xyz(red),
        b"gXYZ": xyz(green),
        b"bXYZ": xyz(blue),
        b"wtpt": white,
        b"rTRC": curve,
        b"gTRC": curve,
        b"bTRC": curve,
    }
    start = 132 + 12 * len(tags)
    return (
        struct.pack(
            ">I4xI12s12x4s28x12s48xI",
            start + 20 * len(tags),
            0x02100000,
            b"mntrRGB XYZ ",
            b"acsp",
            white[8:],
            len(tags),
        )
        + b"".join(struct.pack(">4sII", tag, start + 20 * at, 20) for at, tag in enumerate(tags))
        + b"".join(tags.values())
    )


def test_wide_gamut_and_hdr_are_mapped(lab):
    colours = (
        (192, 64, 64),
        (96, 176, 96),
        (48, 48, 48),
        (160, 160, 160),
    )  # below the highlights, which are compressed
    for primaries, transfer in (
        ("bt2020", "bt709"),
        ("smpte432", "bt709"),
        ("bt2020", "arib-std-b67"),
        ("bt2020", "smpte2084"),
    ):
        expect(
            card(
                lab.dir / f"{primaries}-{transfer}.mp4",
                f"-vf {BT709},zscale=p={primaries}:t={transfer}:m=bt2020nc:npl=203,format=yuv420p10,loop=4:1 {X264} "
                f"-color_primaries {primaries} -color_trc {transfer} -colorspace bt2020nc",
                colours,
            ),
            colours,
        )
    adobe_rgb = icc_profile((0.6097, 0.3111, 0.0195), (0.2053, 0.6257, 0.0609), (0.1492, 0.0632, 0.7446))
    jpeg = card(
        lab.dir / "plain.jpg", "-q:v 2", ((167, 66, 66), (125, 175, 101), (51, 51, 51), (159, 159, 159))
    ).read_bytes()
    expect(write(lab.dir / "adobe.jpg", with_segment(jpeg, 0xE2, b"ICC_PROFILE\0\1\1" + adobe_rgb)), colours)


def test_transparent_pixels_are_black(lab):
    logo = ((*CARD[0], 255), (*CARD[1], 255), (0, 255, 0, 0), (200, 200, 200, 128))
    for name, arguments in {
        "8.png": "",
        "16.png": "-pix_fmt rgba64be",
        "logo.webp": "-q:v 95",
        "vp9.webm": "-vf loop=4:1 -c:v libvpx-vp9 -pix_fmt yuva420p",
    }.items():
        expect(card(lab.dir / name, arguments, logo), (*CARD[:2], BLACK, (100, 100, 100)))
    for name in ("palette.png", "logo.gif"):
        expect(
            card(lab.dir / name, "-vf split[a][b];[a]palettegen[p];[b][p]paletteuse", (*logo[:3], logo[2])),
            (*CARD[:2], BLACK, BLACK),
        )


def test_type_on_a_transparent_page_can_be_read(lab):
    dark, light, clear = (*CARD[2], 255), (*CARD[3], 255), (0, 255, 0, 0)
    for name, arguments in {"dark.png": "", "dark.gif": "-vf split[a][b];[a]palettegen[p];[b][p]paletteuse"}.items():
        expect(
            card(lab.dir / name, arguments, (clear, dark, clear, clear)), ((255,) * 3, CARD[2], (255,) * 3, (255,) * 3)
        )
    expect(card(lab.dir / "both.png", "", (light, dark, clear, clear)), (CARD[3], CARD[2], (128,) * 3, (128,) * 3))


def test_a_cmyk_profile_is_applied(lab):
    """In this profile, cyan ink looks dark grey, and magenta and yellow are invisible."""
    corners = b"".join(
        bytes([0 if black else 64 if cyan else 255, 128, 128])
        for cyan, _, _, black in itertools.product((0, 1), repeat=4)
    )
    table = (
        struct.pack(">4s4x3Bx9i", b"mft1", 4, 3, 2, *(65536, 0, 0, 0) * 2, 65536)
        + bytes(range(256)) * 4
        + corners
        + bytes(range(256)) * 3
    )
    profile = (
        struct.pack(
            ">I4xI12s12x4s88xI4sII", 144 + len(table), 0x02100000, b"prtrCMYKLab ", b"acsp", 1, b"A2B0", 144, len(table)
        )
        + table
    )
    inks = pixels([[255 * (ink != quarter) for ink in range(4)] for quarter in range(4)])  # stored inverted
    turbo, data, size = ctypes.CDLL("libturbojpeg.so.0"), ctypes.c_void_p(), ctypes.c_ulong()
    turbo.tjInitCompress.restype, cmyk = ctypes.c_void_p, 11
    turbo.tjCompress2(
        ctypes.c_void_p(turbo.tjInitCompress()), inks, 96, 0, 54, cmyk, ctypes.byref(data), ctypes.byref(size), 0, 95, 0
    )
    jpeg = with_segment(ctypes.string_at(data, size.value), 0xE2, b"ICC_PROFILE\0\1\1" + profile)
    expect(write(lab.dir / "cmyk.jpg", jpeg), ((60,) * 3, (255,) * 3, (255,) * 3, BLACK))


def test_interlaced_video_is_not_combed(lab):
    def combing(path):
        frame = shown(path)
        return sum(
            abs(pixel(frame, x / WIDTH, 50.5 / HEIGHT)[1] - pixel(frame, x / WIDTH, 51.5 / HEIGHT)[1]) > 100
            for x in range(WIDTH)
        )

    fields = (
        f"-f lavfi -i \"color=s={WIDTH}x{HEIGHT}:r=20:d=1,geq='255*lt(mod(X+8*N,96),48)':128:128,interlace=lowpass=0\""
    )
    case.true(
        combing(ffmpeg(f"{fields} -vf setfield=prog {X264}", lab.dir / "unflagged.mp4")) > 20,
        "the input has no combing",
    )
    case.equal(combing(ffmpeg(f"{fields} -flags +ildct {X264}", lab.dir / "h264.mp4")), 0, "combed pixels in H.264")
    case.equal(combing(ffmpeg(f"{fields} -flags +ildct -q:v 2", lab.dir / "mpeg2.ts")), 0, "combed pixels in MPEG-2")
    expect(card(lab.dir / "adam7.png", "-flags +ildct"))


def test_any_name_and_extension_is_accepted(lab):
    red = image("red")
    for name in ("Menu%20deals.png", "[a]*?{b}:'c',\n\udcff.png", "png.jpg", "png.mp4", "png.tga", ".hidden"):
        case.equal(colour_name(pixel(shown(write(lab.dir / name, red)), 0.5, 0.5)), "red", ascii(name))
    video = card(lab.dir / "card.mp4").read_bytes()
    expect(write(lab.dir / "mp4.jpg", video))
    gain_map = card(lab.dir / "map.jpg", "", [BLACK] * 4).read_bytes()
    expect(write(lab.dir / "motion-photo.jpg", card(lab.dir / "card.jpg", "-q:v 2").read_bytes() + gain_map + video))


@case.light
def test_svg_is_rendered(lab):
    svg = (
        b'<svg xmlns="http://www.w3.org/2000/svg" width="96" height="54">'
        b'<rect width="96" height="54" fill="red"/><text y="12">Menu</text></svg>'
    )
    for name, data in {"bare.svg": svg, "declared.svg": b'<?xml version="1.0"?>\n' + svg}.items():
        case.equal(colour_name(pixel(shown(write(lab.dir / name, data)), 0.5, 0.5)), "red", name)
    bars = "".join(f'<rect x="{x}" width="0.5" height="9" fill="white"/>' for x in range(16))
    frame = shown(
        write(lab.dir / "bars.svg", f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 9">{bars}</svg>'.encode())
    )
    case.equal(
        [colour_name(pixel(frame, (x + 0.5) / 32, 0.5)) for x in range(32)],
        ["white", "black"] * 16,
        "bars thinner than a unit",
    )


@case.light
def test_a_still_image_is_read_once(lab):
    with FileSource(card(lab.dir / "card.bmp"), "seconds=1") as source:
        source.recording()
        before = source.proc("io", "rchar")
        source.recording(source.times[-1] - source.times[0] + 2.5)
        case.true(source.proc("io", "rchar") - before < 1000, "the file was read again")
