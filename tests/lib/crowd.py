"""Many simulated nodes on one socket: for sites that are too large for real agents, and for faults on demand."""

import json
import select
import threading
import time

import agent
import peer
import wire
from lab import wait_ended


class Crowd:
    """Its nodes announce themselves, and its screens obey each intent, and each setting that they list in `can`."""

    def __init__(self, host, relay_port=None):
        """With `relay_port`, its nodes seem to be in another network."""
        with host.entered():
            self.sock = peer.open_group(host.address)
            self._out = peer.open_group(host.address, port=relay_port) if relay_port else self.sock
        self.nodes = {}  # id: the body of its announcement
        self.faults = {}  # id: what is announced in place of that
        self.refusals = {}  # id: the reason of its acknowledgments; None: it sends none
        self._due = {}
        self._network = None
        self._seq = time.time_ns()
        self._lock = threading.RLock()
        self._ending = False
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()
        host.lab.on_close(self.close)

    def close(self):
        self._ending = True
        wait_ended(self._thread)
        self.sock.close()
        self._out.close()

    def add(self, node_id, role, name, kind="hdmi", **members):
        is_screen = role == "consumer"
        with self._lock:
            self.nodes[node_id] = {"role": role, "kind": kind, "name": name, "state": "idle" if is_screen else "active", "err": None,
                                   "pairing": {"producer": None, "version": [0, ""]} if is_screen else None,
                                   "media": None if is_screen else {"of": node_id}, **members}
            self._due[node_id] = 0

    def update(self, node_id, **members):
        """From now on it announces these members."""
        with self._lock:
            self.nodes[node_id].update(members)
            if node_id in self._due:
                self._due[node_id] = 0

    def fail(self, node_id, state, detail, codes=None):
        """From now on its driver is in this state, and says that. Without `codes` it announces no faults."""
        with self._lock:
            self.faults[node_id] = {"state": state, "driver_status": {"detail": detail}} | ({} if codes is None else {"faults": codes})
            self._due[node_id] = 0

    def warn(self, node_id, *codes):
        with self._lock:
            self.faults[node_id] = {"warnings": list(codes)}
            self._due[node_id] = 0

    def stop(self, node_id):
        peer.wait_for_listeners()
        with self._lock:
            del self._due[node_id]
            self._send(node_id, "bye", {})

    def state_network(self, name, hear):
        """From now on its relay sends the event `network`."""
        with self._lock:
            self._network, self._network_due = {"name": name, "hear": hear}, 0

    def silence(self):
        with self._lock:
            self._due.clear()
            self._network = None

    def _send(self, node_id, kind, body):
        self._seq += 1
        self._out.sendto(wire.encode(agent.KEY, {"v": 1, "type": kind, "origin": node_id, "seq": self._seq,
                                                 "ts": round(time.time(), 3), "body": body}), (peer.GROUP, peer.PORT))

    def _announce(self, node_id):
        self._due[node_id] = time.monotonic() + peer.ANN_INTERVAL_S
        self._send(node_id, "ann", {**self.nodes[node_id], **self.faults.get(node_id, {})})

    def _answer(self, intent):
        node_id, version, producer = intent["consumer"], intent["version"], intent.get("producer")
        reason = self.refusals.get(node_id, "applied")
        if node_id not in self._due or reason is None or version < self.nodes[node_id]["pairing"]["version"]:
            return
        self._send(node_id, "ack", {"version": version, "applied": reason == "applied", "reason": reason})
        if reason == "applied":
            self.nodes[node_id].update(pairing={"producer": producer, "version": version}, state="active" if producer else "idle")
            self._announce(node_id)  # before the next intent, so that switches complete in the order of their requests

    def _set(self, detail):
        node = self.nodes.get(detail.get("screen"), {})
        if detail.get("screen") in self._due and "can" in node:
            saved = node.get("settings", {})
            node["settings"] = saved | {key: entry for key, entry in detail["settings"].items()
                                        if key in node["can"] and key != "name" and entry[0] > saved.get(key, [0])[0]}
            self._due[detail["screen"]] = 0

    def _run(self):
        while not self._ending:
            select.select([self.sock], [], [], 0.01)
            with self._lock:
                while select.select([self.sock], [], [], 0)[0]:
                    if b'"type":"int"' in (raw := self.sock.recv(2048)):
                        self._answer(json.loads(raw)["body"])
                    elif b'"event":"set"' in raw:
                        self._set(json.loads(raw)["body"]["detail"])
                now = time.monotonic()
                for node_id in [node_id for node_id, due in self._due.items() if due < now]:
                    self._announce(node_id)
                if self._network and self._network_due < now:
                    self._network_due = now + peer.ANN_INTERVAL_S
                    self._send(f"relay-{self._network['name']}", "evt", {"event": "network", "detail": self._network})
