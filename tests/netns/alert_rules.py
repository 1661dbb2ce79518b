"""The manual's Prometheus rules, evaluated by promtool."""

import json
import re

import manual
from lab import command
from snoop_http import find_promtool

PAGE = "docs/operate/monitoring.md"


def test_a_node_whose_series_has_gone_alerts_until_it_is_excluded(lab):
    rules = next(block for block in manual.blocks(PAGE, "Prometheus", "yaml") if "alert:" in block)
    exclusion = re.search(r"`(yoke_node_up\{id!~[^`]*)`", manual.text(PAGE, "Prometheus"))[1]
    series = {
        "healthy": "1x32",
        "restarted": "1x2 stale 1x28",
        "dead": "1 0 0 stale",
        "old-1": "1x2 stale",
    }  # every 6 h
    for text, missing in ((rules, ["dead", "old-1"]), (rules.replace("yoke_node_up[", f"{exclusion}["), ["dead"])):
        (lab.dir / "rules.yml").write_text(text)
        checks = [
            {
                "alertname": "YokeNodeMissing",
                "eval_time": time,
                "exp_alerts": [{"exp_labels": {"id": name}} for name in names],
            }
            for time, names in (("12h", []), ("18h", []), ("24h", missing), ("6d", missing), ("8d", []))
        ]
        inputs = [
            {"series": f'yoke_node_up{{id="{name}",job="yoke"}}', "values": values} for name, values in series.items()
        ]
        (lab.dir / "test.yml").write_text(
            json.dumps(
                {
                    "rule_files": ["rules.yml"],
                    "evaluation_interval": "6h",
                    "tests": [{"interval": "6h", "input_series": inputs, "alert_rule_test": checks}],
                }
            )
        )
        command([find_promtool(), "test", "rules", lab.dir / "test.yml"])
