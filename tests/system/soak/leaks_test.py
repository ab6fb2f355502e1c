"""The counter of allocations follows a real process, and the judge of leaks fails a process that grows."""

import contextlib
import io
import os
import pathlib
import subprocess
import tempfile
import unittest

from tests.harness import lab as labs
from tests.system.soak import census, growth

# It takes one step for each line of its input. The last block keeps glibc from returning the others to the kernel.
PROGRAM = r"""
#include <malloc.h>
#include <stdlib.h>
#include <unistd.h>

static void pause_here(void) {
  char byte = '\n';
  if (write(1, &byte, 1) != 1 || read(0, &byte, 1) != 1) exit(0);
}

int main(void) {
  static void* blocks[5][1000];
  pause_here();
  for (int i = 0; i < 1000; ++i) {
    blocks[0][i] = malloc(1000);
    blocks[1][i] = calloc(10, 100);
    blocks[2][i] = reallocarray(realloc(NULL, 10), 10, 100);
    blocks[3][i] = aligned_alloc(64, 1024);
    if (posix_memalign(&blocks[4][i], 64, 1000) != 0) return 1;
  }
  void* last = malloc(1000);
  pause_here();
  for (int i = 0; i < 5000; ++i) free(blocks[i % 5][i / 5]);
  pause_here();
  last = realloc(last, 0);
  pause_here();
}
"""


class Counter(unittest.TestCase):
    """A small program allocates and frees in each way."""

    def test_only_blocks_in_use_count(self) -> None:
        counts, resident = [], []
        with tempfile.TemporaryDirectory() as folder:
            program = pathlib.Path(folder, "program")
            subprocess.run(["cc", "-fno-builtin", "-x", "c", "-o", program, "-"], input=PROGRAM, text=True, check=True)
            with subprocess.Popen([program], stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0,
                                  env={"LD_PRELOAD": str(growth.build_counter(program.parent))}) as process:
                while process.stdout.read(1):
                    found = census.take({str(program)})[0]
                    self.assertEqual((found["program"], found["pid"]), ("program", process.pid))
                    counts.append(found["allocated_bytes"])
                    resident.append(found["memory_kib"])
                    process.stdin.write(b"\n")
        self.assertIn(counts[1] - counts[0], range(5_000_000, 5_500_000))
        self.assertIn(counts[2] - counts[0], range(1000, 1100))
        self.assertEqual(counts[3], counts[0])
        self.assertGreater(resident[2] - resident[0], 4000)

    def test_a_script_is_found_by_its_path(self) -> None:
        with tempfile.NamedTemporaryFile("w") as script:
            print("echo; read -r _", file=script, flush=True)
            with subprocess.Popen(["sh", "-e", script.name], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
                process.stdout.readline()
                found = census.take({script.name})[0]
        self.assertEqual((found["program"], found["allocated_bytes"]), (os.path.basename(script.name), None))


class Judge(unittest.TestCase):
    """No cluster runs."""

    def setUp(self) -> None:
        self.enterContext(contextlib.redirect_stdout(io.StringIO()))

    @staticmethod
    def process(program: str, **values: object) -> dict[str, object]:
        """One entry of a census."""
        usual = {"pid": 7, "age_seconds": 100, "allocated_bytes": 5, "memory_kib": 6, "descriptors": 3}
        return {"program": program, **usual, **values}

    def test_allocations_resident_memory_and_descriptors_must_stay_level(self) -> None:
        before = growth.Sample(allocated_bytes=100_000, memory_kib=35_000, descriptors=10)
        for after, is_level in ((growth.Sample(101_000, 37_000, 10), True), (growth.Sample(103_000, 35_000, 10), False),
                                (growth.Sample(100_000, 39_000, 10), False), (growth.Sample(100_000, 35_000, 11), False)):
            with self.subTest(after):
                self.assertEqual(growth.compare("daemon", before, after), is_level)

    def test_untouched_buffers_do_not_raise_the_limit(self) -> None:
        self.assertFalse(growth.compare("daemon", growth.Sample(4_000_000, 1000, 10), growth.Sample(4_030_000, 1000, 10)))

    def test_a_process_that_appears_late_fails(self) -> None:
        self.assertFalse(growth.compare("daemon", None, growth.Sample(1, 1, 1)))

    def test_each_lasting_process_is_sampled_whatever_its_name(self) -> None:
        sampler = growth.Sampler()
        sampler.add({"a": [self.process("new-daemon", memory_kib=9), self.process("agent", age_seconds=2)]})
        sampler.add({"a": [self.process("new-daemon", descriptors=4)]})
        self.assertEqual(sampler.levels(), {"new-daemon on a (7)": growth.Sample(5, 6, 3)})
        with self.assertRaisesRegex(labs.LabError, "have ended: new-daemon"):
            sampler.add({"a": [self.process("new-daemon", pid=8)]})

    def test_a_process_without_the_library_is_an_error(self) -> None:
        with self.assertRaisesRegex(labs.LabError, "has not loaded"):
            growth.Sampler().add({"a": [self.process("daemon", allocated_bytes=None)]})


if __name__ == "__main__":
    unittest.main()
