#!/usr/bin/env python3
"""Compares what the tools that only read say of a folder of CIBs with what Pacemaker's own say of the same files.

usage: corpus.py --tools DIR --schemas DIR [--reference DIR] [--diff] CORPUS [VIEW...]

CORPUS holds a CIB per file. What newer releases of Pacemaker call otherwise than 2.1.5 does is put into its words
first. VIEWs are names of the table below (default: all); each ends with a line that counts the files on which both tools
agree, exit code, output and messages, and names the others; --diff shows where they differ.
"""

import argparse
import difflib
import os
import pathlib
import re
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

from newer_xml import as_api_2_25

VIEWS = {
    "text": "crm_mon -1", "by-node": "crm_mon -1 -n", "inactive": "crm_mon -1 -r", "detail": "crm_mon -1 -R",
    "brief": "crm_mon -1 -b", "brief-by-node": "crm_mon -1 -n -b -r", "everything": "crm_mon -1 -A -f -o -t -c -j -L",
    "headless": "crm_mon -1 -D", "html": "crm_mon --output-as=html -r", "xml": "crm_mon --output-as=xml",
    "node": "crm_mon -1 -r --node {node}", "resource": "crm_mon -1 -r --resource {resource}",
    "verify": "crm_verify -x {cib}", "verify-errors": "crm_verify -V -x {cib}", "verify-warnings": "crm_verify -VV -x {cib}",
    "resources": "crm_resource --list", "resources-xml": "crm_resource --list --output-as=xml",
    "instances": "crm_resource --list-raw",
    "active-operations": "crm_resource --list-operations",
    "operations-xml": "crm_resource --list-all-operations --output-as=xml",
    "operations-of": "crm_resource --list-all-operations --resource {resource} --node {node}",
    "locate": "crm_resource --locate --resource {resource}",
    "locate-xml": "crm_resource --locate --resource {collective} --output-as=xml",
    "definition": "crm_resource --query-xml --resource {resource}",
    "definition-all": "crm_resource --query-xml --resource {collective}",
    "definition-xml": "crm_resource --query-xml-raw --resource {collective} --output-as=xml",
    "why-xml": "crm_resource --why --output-as=xml",
    "why-resource": "crm_resource --why --resource {resource}", "why-node": "crm_resource --why --node {node}",
    "why-both": "crm_resource --why --resource {collective} --node {node}",
    "constraints": "crm_resource --constraints --resource {resource}",
    "stack": "crm_resource --stack --resource {resource}",
    "stack-xml": "crm_resource --stack --resource {collective} --output-as=xml",
    "parameter": "crm_resource --resource {resource} --get-parameter {parameter}",
    "meta": "crm_resource --resource {resource} --meta --get-parameter target-role",
    "meta-all": "crm_resource --resource {collective} --meta --get-parameter clone-max --output-as=xml",
    "utilization": "crm_resource --resource {resource} --utilization --get-parameter cpu",
    "digests-xml": "crm_resource --digests --resource {resource} --node {node} --output-as=xml",
    "option": "crm_attribute --query --name stonith-enabled",
    "options": "crm_attribute --query --type crm_config",
    "resource-default": "crm_attribute --query --node {node} --type rsc_defaults --name resource-stickiness",
    "attribute": "crm_attribute --query --node {node} --name standby",
    "attributes-xml": "crm_attribute --query --node {node} --pattern . --output-as=xml",
    "state": "crm_attribute --query --node {node} --lifetime reboot --name probe_complete",
    "promotion": "crm_attribute --query --node {node} --promotion {resource}",
    "capacity": "crm_attribute --query --node {node} --utilization --name cpu",
    "standby": "crm_standby --query --node {node}",
    "tickets": "crm_ticket --info", "tickets-detail": "crm_ticket --details",
    "tickets-xml": "crm_ticket --query-xml", "ticket": "crm_ticket --details --ticket {ticket}",
    "ticket-constraints": "crm_ticket --constraints --ticket {ticket}",
    "ticket-attribute": "crm_ticket --get-attr granted --ticket {ticket}",
    "rule": "crm_rule --check --rule {rule}", "rule-then": "crm_rule --check --rule {rule} --date 2012-06-15",
    "cib": "cibadmin --query", "cib-section": "cibadmin --query --scope resources",
    "cib-root": "cibadmin --query --no-children", "cib-xpath": "cibadmin --query --xpath //primitive",
    "cib-paths": "cibadmin --query --xpath //nvpair --node-path", "cib-digest": "cibadmin --md5-sum --xml-file {cib}",
    "nodes": "crmadmin --nodes",
    "simulation": "crm_simulate --simulate --xml-file {cib}",
}
# The first of its kind in a CIB.
NAMES = {
    "node": r'<node [^>]*uname="([^"]*)"', "resource": r'<primitive [^>]*?id="([^"]*)"',
    "collective": r'<(?:group|clone|master|bundle) [^>]*?id="([^"]*)"',
    "parameter": r'<primitive [^>]*>\s*<instance_attributes [^>]*>\s*<nvpair [^>]*?name="([^"]*)"',
    "ticket": r'<(?:rsc_ticket [^>]*?ticket|ticket_state [^>]*?id)="([^"]*)"', "rule": r'<rule [^>]*?id="([^"]*)"',
}
# Names since 2.1.6, each with the one that 2.1.5 knows.
NEWER_WORDS = ((r'name="fencing-(enabled|action|timeout)"', r'name="stonith-\1"'),
               (r'validate-with="pacemaker-3.10"', 'validate-with="pacemaker-3.9"'))
# From this feature set on, failures are counted for each operation, as the files of newer releases have them.
COUNTS_BY_OPERATION = (3, 0, 13)
# The time of the call, the call itself, the function that a message names, and the order of parameters.
VOLATILE = ((r'(Last updated: (?:</span><span>)?|last_update time=")\w{3} [^<"\n]*', r"\1"), (r'request="[^"]*"', "request"),
            (r"(?m)^\(\w+\) ", ""), (r"(?<=<parameters )[^>]*(?=/>)", lambda found: " ".join(sorted(found[0].split()))))
# What is left out on purpose (doc/decisions/0010).
INTERNAL = ((r'(?m)^(<\w+ [^>]*) clone="\d+"', r"\1"),)
TIMEOUT = 60


def in_old_words(text):
    for newer, older in NEWER_WORDS:
        text = re.sub(newer, older, text)
    root = re.search(r"<cib\b[^>]*>", text)
    if root is None:
        return text
    given = re.search(r' crm_feature_set="([\d.]*)"', root[0])
    if given and tuple(int(part) for part in given[1].split(".")) >= COUNTS_BY_OPERATION:
        return text
    tag = root[0].replace(given[0], "") if given else root[0]
    wanted = ".".join(map(str, COUNTS_BY_OPERATION))
    return text.replace(root[0], tag.replace("<cib", f'<cib crm_feature_set="{wanted}"', 1), 1)


def first_name(text, pattern):
    found = re.search(pattern, text)
    return found[1] if found else "none"


def names_in(cib):
    """What the places in a view's command stand for."""
    text = cib.read_text(errors="replace")
    return {"cib": cib, "other": cib.with_suffix(".other"), **{name: first_name(text, pattern) for name, pattern in NAMES.items()}}


def answer(tools, view, cib, schemas=None):
    """The exit code, the output and the messages of a view's command."""
    names = names_in(cib)
    program, *words = [word.format(**names) for word in VIEWS[view].split()]
    environment = {"PATH": f"{tools}:/usr/bin:/bin", "LC_ALL": "C.UTF-8", "TZ": "UTC", "CIB_file": str(cib)}
    if schemas:
        environment["PCMK_schema_directory"] = str(schemas)
    done = subprocess.run([str(tools / program), *words], capture_output=True, text=True, errors="replace", env=environment,
                          stdin=subprocess.DEVNULL, timeout=TIMEOUT, check=False)
    texts = [as_api_2_25(done.stdout), done.stderr]
    for pattern, instead in VOLATILE + INTERNAL:
        texts = [re.sub(pattern, instead, text) for text in texts]
    return [f"exit code {done.returncode}", *texts[0].splitlines(), *texts[1].splitlines()]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tools", type=pathlib.Path, required=True)
    parser.add_argument("--schemas", type=pathlib.Path, required=True)
    parser.add_argument("--reference", type=pathlib.Path, default=pathlib.Path("/usr/sbin"))
    parser.add_argument("--diff", action="store_true")
    parser.add_argument("corpus", type=pathlib.Path)
    parser.add_argument("views", nargs="*", metavar="VIEW", choices=[*VIEWS, []])
    args = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="corpus-") as folder, ThreadPoolExecutor(len(os.sched_getaffinity(0))) as workers:
        cibs = []
        for path in sorted(args.corpus.glob("*.xml")):
            cibs.append(pathlib.Path(folder) / path.name)
            cibs[-1].write_text(in_old_words(path.read_text(errors="replace")))
        for view in args.views or VIEWS:
            ours = workers.map(lambda cib, view=view: answer(args.tools, view, cib, args.schemas), cibs)
            theirs = workers.map(lambda cib, view=view: answer(args.reference, view, cib), cibs)
            others = []
            for cib, mine, reference in zip(cibs, ours, theirs):
                if mine == reference:
                    continue
                others.append(cib.stem)
                if args.diff:
                    print("\n".join(difflib.unified_diff(reference, mine, f"{view} {cib.stem}: reference", "ours", "", "", 0, "")))
            print(f"{view}: {len(cibs) - len(others)} of {len(cibs)} agree; others: {' '.join(others) or 'none'}", flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main())
