#!/usr/bin/env python3
"""The Prometheus rules, the status's schema and the manual know each row of the table of findings."""

import json
import pathlib
import re
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[4]
ROWS = re.findall(r'^([A-Z]+)\("([a-z-]+)"', (ROOT / "crmd/health/rows.inc").read_text(), re.M)
KINDS = sorted(name.replace("-", "_") for source, name in ROWS if source == "PROBLEM")
# The rules for these kinds read series with more detail, which the dashboard exports beside the problem.
COMPANIONS = {
    "no_quorum": {"ha_cluster_corosync_quorate": "0x540"},
    "fencing_failed": {'systole_fencing_total{outcome="failed"}': "0+1x540"},
    "configuration_conflict": {"systole_configuration_conflicts": "1x540"},
    "link_down": {'systole_corosync_link_up{link="0"}': "1x540", 'systole_corosync_link_up{link="1"}': "0x540"},
}


def case(kind, health):
    """A test for promtool, in which one problem lasts for nine hours."""
    series = {f'systole_problem{{kind="{kind}", health="{health}"}}': "1x540", **COMPANIONS.get(kind, {})}
    return {"name": f"{kind} raises one alert", "interval": "1m",
            "input_series": [{"series": name, "values": values} for name, values in series.items()],
            "promql_expr_test": [{"expr": f'label_replace(count(ALERTS{{alertstate="firing"}}), "of", "{kind}", "", "")',
                                  "eval_time": "9h", "exp_samples": [{"labels": f'{{of="{kind}"}}', "value": 1}]}]}


class ShippedFiles(unittest.TestCase):
    """They are written by hand, so a new row can be missing."""

    def test_each_problem_raises_one_prometheus_alert(self):
        cases = [case(kind, "degraded") for kind in [*KINDS, "kind_of_a_later_release"]]
        cases += [case(kind, "down") for kind in ("resource_down", "not_promoted")]
        with tempfile.NamedTemporaryFile("w", suffix=".yml") as file:
            json.dump({"rule_files": [str(ROOT / "crmd/dashboard/metrics/alerts.yml")], "evaluation_interval": "30m",
                       "tests": cases}, file)
            file.flush()
            done = subprocess.run(["promtool", "test", "rules", file.name], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_schema_lists_the_problems(self):
        schema = json.loads((ROOT / "schemas/api/status-1.schema.json").read_text())
        self.assertEqual(sorted(schema["$defs"]["problem"]["properties"]["kind"]["enum"]), KINDS)

    def test_the_manual_names_each_rule_of_check(self):
        page = (ROOT / "doc/admin/check.md").read_text()
        self.assertEqual([name for source, name in ROWS if source != "PROBLEM" and f"`{name}`" not in page], [])


if __name__ == "__main__":
    unittest.main()
