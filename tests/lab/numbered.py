"""A program that keeps a file open on an imported stick, and appends numbered lines to it."""

import case
from guest import Guest

# It notes each write that has succeeded, and continues after a restart. The syncs keep commands in flight.
SCRIPT = """exec 3>>{path}
n=$(wc -l </run/{name}.written)
trap is_stopped=yes TERM
until [ -e /run/{name}.end ] || [ "$is_stopped" ]; do
    n=$((n + 1))
    echo $n >&3 && echo $n >>/run/{name}.written
    [ $((n % 3)) != 0 ] || sync {path} || echo failed >>/run/{name}.written
    sleep 0.3
done
"""


class Writer:
    def __init__(self, guest: Guest, name: str, folder: str = "/mnt") -> None:
        self.guest, self.name = guest, name
        guest.run(f"rm -f /run/{name}.*; touch /run/{name}.written")
        guest.write(f"/run/{name}.sh", SCRIPT.format(path=f"{folder}/{name}", name=name))
        self.start()
        self.check_goes_on("its start")

    def start(self) -> None:
        self.process = self.guest.spawn("writer.log", f"sh /run/{self.name}.sh")

    def written(self) -> list[str]:
        return self.guest.read(f"/run/{self.name}.written").split()

    def check_goes_on(self, after: str, limit_s: float = 120) -> None:
        """Waits for so many lines that a whole sync lies between them."""
        least = len(self.written()) + 5
        self.guest.wait_for(f"writes after {after}", f"[ $(wc -l </run/{self.name}.written) -ge {least} ]", limit_s)
        case.equal(self.guest.read("/run/writer.log"), "", f"the writer's errors after {after}")

    def end(self) -> None:
        self.guest.run(f"touch /run/{self.name}.end")
        self.guest.wait_for("the writer has ended", f"! kill -0 {self.process}")

    def check_stored(self, source: Guest) -> None:
        """For a stick that has left the writer's host."""
        case.equal(source.read_stick(self.name).decode().split(), self.written(), f"the lines of {self.name}")
        case.equal(source.stick_damage(), "", "the stick's damage")
