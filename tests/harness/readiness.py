"""Asserts that a correctly set-up cluster has no finding about its standby."""

import json
import re

from tests.harness import lab as labs

SECONDS = 300


def rules() -> set[str]:
    """The rules of readiness. They come from the product's header, so that the tests cover a new one."""
    header = (labs.SOURCE / "lib/model/readiness.h").read_text()
    found = set(re.findall(r'= "([a-z-]+)";', header.split("namespace readiness_rule")[1]))
    assert "file-differs" in found, found
    return found


def assert_no_finding(node: labs.Computer) -> None:
    """`systole check` compares the nodes at once over ssh, so this need not wait for the observers' reports."""
    report = json.loads(node.run("systole check --output-as=json", check=False, timeout=SECONDS).stdout)
    assert not [gap for gap in report["not_checked"] if "files on" in gap], report["not_checked"]
    findings = [each for each in report["findings"] if each["id"] in rules()]
    assert not findings, json.dumps(findings, indent=2)
