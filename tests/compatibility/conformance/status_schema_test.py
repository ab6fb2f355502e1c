#!/usr/bin/python3
"""Runs `systole status` on every CIB below a folder and validates its JSON against the schema.

Exit status: 0 if all are valid, 1 if not, 77 (skipped) if the folder does not exist.
"""

import argparse
import json
import pathlib
import subprocess
import sys

import jsonschema

SKIPPED = 77
EXIT_CODES = {"healthy": 0, "degraded": 1, "down": 2}


def forbid_unknown_fields(schema):
    """The published schema allows later fields. This test must notice one that the schema does not describe."""
    if isinstance(schema, dict):
        for value in schema.values():
            forbid_unknown_fields(value)
        if "properties" in schema:
            schema["additionalProperties"] = False


def broken_references(status):
    """Yields a message for each name that refers to no node or resource of the document."""
    nodes = {node["name"] for node in status["nodes"]} | {None}
    seen = {None}
    for resource in status["resources"]:
        if resource["parent"] not in seen or not set(resource["nodes"]) <= nodes:
            yield f"{resource['id']} has an unknown parent or node"
        seen.add(resource["id"])
    for name in ("problems", "failures", "fail_counts", "pending_operations", "planned_actions"):
        yield from (f"{name}: unknown node {entry['node']}" for entry in status[name] if entry["node"] not in nodes)
    worst = max((EXIT_CODES[resource["health"]] for resource in status["resources"]), default=0)
    if worst > EXIT_CODES[status["health"]]:
        yield "a resource is in worse health than the cluster"


def check(program, validator, cib):
    """Returns what is wrong with the status of one CIB."""
    text, data = (subprocess.run([program, "status", "-x", cib, f"--output-as={name}"], capture_output=True, check=False)
                  for name in ("text", "json"))
    if data.returncode not in EXIT_CODES.values():
        return [f"exit status {data.returncode}: {data.stderr.decode(errors='replace')}"]
    status = json.loads(data.stdout.decode())
    errors = [f"{list(error.absolute_path)}: {error.message}" for error in validator.iter_errors(status)]
    if errors:
        return errors
    if not text.returncode == data.returncode == EXIT_CODES[status["health"]]:
        return [f"{status['health']}, but the exit status is {text.returncode} for text and {data.returncode} for JSON"]
    return list(broken_references(status))


def main():
    """Checks all CIBs and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="the systole program")
    parser.add_argument("schema", type=pathlib.Path)
    parser.add_argument("folder", type=pathlib.Path)
    args = parser.parse_args()
    if not args.folder.is_dir():
        print(f"skipped: {args.folder} does not exist")
        return SKIPPED
    schema = json.loads(args.schema.read_text(encoding="utf-8"))
    jsonschema.Draft202012Validator.check_schema(schema)
    forbid_unknown_fields(schema)
    validator = jsonschema.Draft202012Validator(schema)
    cibs = sorted(args.folder.rglob("*.xml"))
    valid = 0
    for cib in cibs:
        errors = check(args.program, validator, cib)
        valid += not errors
        for error in errors[:3]:
            print(f"{cib}: {error}")
    print(f"{valid} of {len(cibs)} are valid")
    return 0 if cibs and valid == len(cibs) else 1


if __name__ == "__main__":
    sys.exit(main())
