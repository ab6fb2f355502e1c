"""A process that calls cibadmin as pcs does keeps the changes of others."""

import json

from tests.harness.cluster import ClusterTest, configuration, dummy

# Reads, lets another process run COMMAND, and writes its edit in the given way.
CALLER = """
import json, subprocess, sys, tempfile
way, old, new, command = sys.argv[1:]
def run(*words, text=None):
    return subprocess.run(words, input=text, capture_output=True, text=True, check=False)
read = run("cibadmin", "--local", "--query", "--scope=configuration").stdout
subprocess.run(["sh", "-c", command + "; true"], check=True, stdout=subprocess.DEVNULL)
edited = read.replace(old, new)
if way == "patch":
    with tempfile.NamedTemporaryFile("w") as before, tempfile.NamedTemporaryFile("w") as after:
        for file, text in (before, read), (after, edited):
            print(f"<cib>{text}</cib>", file=file, flush=True)
        patch = run("crm_diff", "--no-version", "-o", before.name, "-n", after.name).stdout
    done = run("cibadmin", "--patch", "--verbose", "--xml-pipe", text=patch)
else:
    if way == "read-twice":
        run("cibadmin", "--local", "--query")
    done = run("cibadmin", "--replace", *([] if way == "restore" else ["--verbose"]), "--xml-pipe", "-o", "configuration", text=edited)
print(json.dumps([done.returncode, done.stderr]))
"""


def setting(name, value):
    """The command that sets a meta attribute."""
    return f"crm_resource --resource job --meta -p {name} -v {value}"


class ConcurrentWrites(ClusterTest):
    """One resource with the meta attributes `mine` and `theirs`."""

    def setUp(self):
        self.node = self.lab.nodes[0]
        self.load(configuration(dummy("job")))
        self.node.run("sh", "-c", f"{setting('mine', 'first')}; {setting('theirs', 'before')}")

    def write(self, way, command):
        """The exit status and the message of a write that changes `mine`."""
        return json.loads(self.node.run("python3", "-c", CALLER, way, '"first"', '"second"', command).stdout)

    def values(self):
        """Those of `mine` and `theirs`."""
        return [self.node.run("crm_resource", "-r", "job", "--meta", "-g", name).stdout.strip() for name in ("mine", "theirs")]

    def test_both_changes_stay(self):
        for way in "replace", "read-twice", "patch":
            with self.subTest(way):
                self.node.run("sh", "-c", setting("mine", "first"))
                self.assertEqual(self.write(way, setting("theirs", way)), [0, ""])
                self.assertEqual(self.values(), ["second", way])

    def test_two_changes_of_one_value_are_refused(self):
        for way in "replace", "patch":
            with self.subTest(way):
                self.node.run("sh", "-c", setting("mine", "first"))
                code, message = self.write(way, setting("mine", "other"))
                self.assertEqual(code, 103)
                self.assertIn("somebody else has changed nvpair", message)
                self.assertEqual(self.values(), ["other", "before"])

    def test_a_script_still_restores_its_copy(self):
        self.assertEqual(self.write("restore", setting("theirs", "after")), [0, ""])
        self.assertEqual(self.values(), ["second", "before"])
