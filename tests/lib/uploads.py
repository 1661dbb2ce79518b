"""The files of a box's source, through the web API."""

from typing import Any

from api import Client
from box_host import BoxHost

PIECE_BYTES = 4 << 20
Json = dict[str, Any]


class FileSource:
    """Adds a source of images and videos to the box."""

    def __init__(self, client: Client, box: BoxHost, name: str = "Menu") -> None:
        self.client = client
        self.id = client.call("POST", f"/boxes/{box.id}/nodes", {"type": "files", "name": name})["node"]
        self.folder = box.host.root / "var/lib/yoke-media" / self.id

    def call(self, method: str, path: str, body: object = None, status: int | None = 200, **headers: str) -> Any:
        return self.client.call(method, f"/sources/{self.id}{path}", body, status, **headers)

    def listing(self) -> Json:
        return self.call("GET", "/files")

    def begin(self, name: str, size: int, stamp: str = "1", status: int | None = 200) -> Json:
        return self.call("POST", "/uploads", {"name": name, "bytes": size, "stamp": stamp}, status)

    def put(self, file: str, offset: int, piece: bytes, status: int | None = 200) -> Json:
        return self.call(
            "PUT", f"/uploads/{file}?offset={offset}", piece, status, Content_Type="application/octet-stream"
        )

    def upload(self, name: str, data: bytes, status: int | None = 200) -> Json:
        """Begins or resumes. Returns the response to the last piece, and the `id`."""
        begun = self.begin(name, len(data))
        *offsets, last = range(begun["offset"], len(data), PIECE_BYTES)
        for offset in offsets:
            self.put(begun["id"], offset, data[offset : offset + PIECE_BYTES])
        return {**self.put(begun["id"], last, data[last:], status), "id": begun["id"]}
