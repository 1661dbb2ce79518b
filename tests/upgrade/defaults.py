"""What 0.9.0 stored without a choice gets the private defaults. promises.py checks that choices stay."""

import history
from agency import restore_agency
from case import early, equal
from hotel_fixtures import start_site
from hotel_readers import nodes_of
from lab import wait_for
from pub import replace_box
from pub_readers import boot_recorded, empty_pub
from readers import context_of
from venue import devices_of

RELEASE = history.folder("0.9.0")


def test_a_source_without_the_member_is_encrypted_and_its_file_is_unchanged(lab):
    agency, _, _ = restore_agency(lab, RELEASE)
    wanted = {"menu": {"seal", "browsers"}, "lectern": {"seal", "browsers"}, "design": {"seal"}, "hotel": set()}
    agency.start_agents(*wanted)
    for source, members in wanted.items():
        status = agency.agents[source].wait_status("announces its stream", lambda status: status["self"]["media"])
        equal(status["self"]["media"].keys() & {"seal", "browsers"}, members, f"the media of {source}")
        name = f"{source}.json"
        equal((agency.etc / name).read_text(), (RELEASE / "agency/files/etc/yoke" / name).read_text(), name)
    agency.stop_control()


def test_a_guest_is_offered_only_the_computer_of_the_room(lab):
    agency, admin, guest = restore_agency(lab, RELEASE)
    computers = {"design", "payroll", "lectern"}
    equal({"design", "payroll"} & devices_of(guest).keys(), {"design"}, "the computers while they are offline")
    agency.start_agents("lectern")  # 0.9.0 did not store that it shows a desktop
    wait_for("the server hears the desktop", lambda: devices_of(admin)["lectern"]["look"] != "unreached")
    equal(computers & devices_of(guest).keys(), {"design"}, "the guest's computers and desktops")
    equal(computers & devices_of(admin).keys(), computers, "those of the admin")
    agency.stop_control()


@early
def test_the_sources_of_a_sealed_copy_return_encrypted(lab):
    """Its exports say "encrypt": false where nobody has chosen. IPTV is another sender's multicast stream."""
    pub, context = empty_pub(lab, RELEASE, "bar", "spare"), context_of(RELEASE / "pub")
    boot_recorded(pub, RELEASE, "bar")
    spare = pub.boxes["spare"].boot()
    reply = start_site(pub.laptop, spare, restore=True, recovery_code=context["recovery code"])
    equal(reply.get("error"), None, "the restore's error")
    admin = pub.sign_in(spare)
    replace_box(admin, context["office"], spare)
    found = {node["name"]: node["encryption"] for node in nodes_of(admin, spare).values() if "encryption" in node}
    wanted = {"Antenna": "site", "Laptop": "site", "Menu": "site", "Door": "players", "IPTV": "none"}
    equal({name: found[name] for name in wanted}, wanted, "the encryption")
    pub.cut_power()
