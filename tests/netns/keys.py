"""Key files as agents and tools use them; tests/unit/config/test_key.c has which bytes are the key and which files are not."""

import os

import agent
import case


def with_key(lab, content):
    """An agent whose key file has this content; the file."""
    made = case.offline(lab).commission()
    path = made.dir / "k"
    path.write_bytes(content)
    path.chmod(0o600)
    made.config["psk_file"] = str(path)
    made.write_config()
    return made, path


def test_a_carriage_return_is_kept_and_warned_about(lab):
    made, path = with_key(lab, b"abc\r\n")
    made.start()
    case.join(lab, lab.host("py"), "other", "producer", key=b"abc\r", media=case.MEDIA)
    made.wait_hears("other")
    made.process.wait_log(str(path))


def key_refusal(lab, status, prepare, *words):
    """Both the agent and a tool refuse the key that prepare(path) puts there."""
    made, path = with_key(lab, b"x\n")
    path.unlink()
    prepare(path)
    for result in (case.run_agent(made), case.run_agent(made, "--check"),
                   agent.yoke(made.host, "list", "--psk-file", path, "--for", "0.1", timeout=20)):
        case.refused(result, status, path, *words)


def test_a_fifo_is_no_key_and_blocks_nobody(lab):
    key_refusal(lab, 78, lambda path: os.mkfifo(path, 0o600))


def test_a_key_others_may_read_is_unsafe(lab):
    def loose(path):
        path.write_bytes(b"abc\n")
        path.chmod(0o644)
    key_refusal(lab, 77, loose, "644")
