"""A first box repairs its database under the real units, with their users and sandboxes."""

import case
from continuing import PASSWORD
from first_box import FirstBox
from lab import Lab
from pc import IMAGE, LIMIT_S

DATABASE = "/var/lib/yoke-control/control.db"


def test_a_damaged_database_is_repaired(lab: Lab) -> None:
    site = FirstBox(lab, "repair", IMAGE)
    site.api.call("PUT", "/rooms/Terrace", {"screens": []})
    site.print_code()
    site.ssh(
        f"systemctl stop yoke-control && cp -p {DATABASE} {DATABASE}.backup-1 && "
        f"truncate -s 10000 {DATABASE} && systemctl start yoke-control"
    )
    site.pc.wait(
        "replaces the database", lambda: site.ssh(f"stat -c %s {DATABASE}.replaced-1 || true") == "10000", pause_s=10
    )
    login = {"name": "admin", "password": PASSWORD}
    site.pc.wait(
        "accepts the password",
        lambda: (answer := site.api.call("POST", "/session", login, status=None)) and "error" not in answer,
        pause_s=10,
    )
    site.sign_in(None)
    case.equal([room["name"] for room in site.state()["rooms"]], ["Terrace"], "the rooms")
    case.equal(site.state()["boxes"]["continued"]["old_box"], site.id, "the box whose site continues")


test_a_damaged_database_is_repaired.limit_s = 2 * LIMIT_S
test_a_damaged_database_is_repaired.alone = True
