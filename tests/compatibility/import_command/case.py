"""Runs `systole import` and checks its output with the tools and the agents.

SYSTOLE_BUILD names the build folder; the default is build/release.
"""

import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest
import xml.etree.ElementTree as ET

import jsonschema

ROOT = pathlib.Path(__file__).resolve().parents[3]
BUILD = pathlib.Path(os.environ.get("SYSTOLE_BUILD", ROOT / "build/release"))
OURS = {**os.environ, "PCMK_schema_directory": str(BUILD / "schemas")}
DEBIANS = {name: value for name, value in os.environ.items() if name != "PCMK_schema_directory"}
SCHEMA = json.loads((ROOT / "schemas/api/import-1.schema.json").read_text())


def run(*command, env=None):
    """Runs a program, by default with the schemas of the build."""
    return subprocess.run([str(word) for word in command], env=env or OURS, capture_output=True, text=True, check=False,
                          timeout=120)


def parameters(primitive):
    """The parameters of a primitive by name."""
    return {pair.get("name"): pair.get("value") for pair in primitive.findall("instance_attributes/nvpair")}


class ImportCase(unittest.TestCase):
    """Has a scratch folder, and imports into its subfolder `out`."""

    maxDiff = None

    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        self.cib = self.folder / "out/cib.xml"

    def write(self, name, text):
        """Creates a file in the scratch folder and returns its path."""
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def try_import(self, *words):
        """Runs the command and returns the finished process."""
        return run(BUILD / "bin/systole", "import", *words, "--output-dir", self.cib.parent)

    def convert(self, *words):
        """Imports, checks the result in every way that needs no cluster, and returns the report."""
        done = self.try_import(*words, "--force", "--output-as=json")
        self.assertEqual(done.returncode, 0, done.stderr)
        report = json.loads(done.stdout)
        jsonschema.validate(report, SCHEMA)
        # Pacemaker demands a fence device for stateless resources too.
        fenced = ET.parse(self.cib)
        ET.SubElement(fenced.find("configuration/resources"), "primitive",
                      {"id": "any.power", "class": "stonith", "type": "fence_ipmilan"})
        fenced.write(self.folder / "fenced.xml")
        for program, env, cib in ((BUILD / "bin/crm_verify", OURS, self.cib),
                                  ("/usr/sbin/crm_verify", DEBIANS, self.folder / "fenced.xml")):
            verified = run(program, "-V", "--xml-file", cib, env=env)
            self.assertEqual((verified.returncode, verified.stderr), (0, ""), program)
        for primitive in ET.parse(self.cib).iter("primitive"):
            if primitive.get("provider") == "systole":
                validated = self.call_agent(primitive, "validate-all")
                self.assertEqual(validated.returncode, 0, f"{parameters(primitive)}: {validated.stderr}")
        return report

    def call_agent(self, primitive, action, prefix=()):
        """Runs one of our agents, after the words of `prefix`. At check level 0, validate-all does not look at this machine."""
        env = {"PATH": os.environ["PATH"], "OCF_CHECK_LEVEL": "0", "HA_RSCTMP": str(self.folder),
               "HA_SBIN_DIR": str(self.folder), "OCF_RESKEY_CRM_meta_interval": "1000" if action == "monitor" else "0",
               "OCF_RESOURCE_INSTANCE": primitive.get("id"),
               **{f"OCF_RESKEY_{name}": value for name, value in parameters(primitive).items()}}
        return run(*prefix, BUILD / "ocf/resource.d/systole" / primitive.get("type"), action, env=env)
