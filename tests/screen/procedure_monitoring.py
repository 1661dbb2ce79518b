"""For procedures.py: nginx and Prometheus, on a host that runs the snooper as a service."""

import json

import manual
from lab import wait_for

PAGE = "docs/operate/monitoring.md"
PROMETHEUS = "http://127.0.0.1:9090/api/v1"
SCRAPE_LIMIT_S = 180  # Prometheus scrapes once a minute


def wait_text(box, request, text):
    line = f"curl -fsS {request}"
    wait_for(f"{text} from {request}", lambda: text in box.type(line).out, SCRAPE_LIMIT_S, lambda: box.type(line))


def set_up_proxy(server):
    (location,) = manual.blocks(PAGE, "Reverse proxy", "nginx")
    server.follow_section(PAGE, "Reverse proxy", pasted=f"server {{ listen 80;\n{location}}}")
    wait_text(server, "-H 'Host: yoke.example.com' http://127.0.0.1/metrics", "screen-1")


def set_up_prometheus(server, screen):
    install, enable_telemetry, add_rules = manual.blocks(PAGE, "Prometheus")
    settings, rules = manual.blocks(PAGE, "Prometheus", "yaml")
    target = f"{screen.host.address}:9754"
    server.follow(install, pasted=settings.replace("targets: [", f'targets: ["{target}", '))
    node = json.loads(screen.run("cat /etc/yoke/screen-1.json"))
    screen.follow(enable_telemetry, pasted=json.dumps(node | {"telemetry": {"listen": target}}))
    server.follow(add_rules, pasted=rules)
    wait_text(server, f"{PROMETHEUS}/rules", "YokeNodeMissing")
    wait_text(server, f"{PROMETHEUS}/query?query=yoke_node_up", "127.0.0.1:9754")
    wait_text(server, f"{PROMETHEUS}/query?query=yoke_state_saved", target)
