"""The counter of allocations follows a real process, and the judge of leaks fails a daemon that grows."""

import contextlib
import io
import os
import pathlib
import subprocess
import tempfile
import unittest

from tests.harness import lab as labs
from tests.system.soak import allocations, leaks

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
        counts = []
        with tempfile.TemporaryDirectory() as folder:
            program = pathlib.Path(folder, "program")
            subprocess.run(["cc", "-fno-builtin", "-x", "c", "-o", program, "-"], input=PROGRAM, text=True, check=True)
            with subprocess.Popen([program], stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0,
                                  env={"LD_PRELOAD": str(allocations.build(program.parent))}) as process:
                while process.stdout.read(1):
                    counts.append(allocations.allocated_bytes(process.pid))
                    process.stdin.write(b"\n")
        self.assertIn(counts[1] - counts[0], range(5_000_000, 5_500_000))
        self.assertIn(counts[2] - counts[0], range(1000, 1100))
        self.assertEqual(counts[3], counts[0])

    def test_a_process_without_the_library_is_an_error(self) -> None:
        with self.assertRaisesRegex(labs.LabError, "has not loaded"):
            allocations.allocated_bytes(os.getpid())


class Judge(unittest.TestCase):
    """No cluster runs."""

    def test_allocations_and_descriptors_must_stay_level(self) -> None:
        before = leaks.Sample(allocated_bytes=100_000, memory_kib=1000, descriptors=10)
        for after, is_level in ((leaks.Sample(101_000, 2000, 10), True), (leaks.Sample(103_000, 1000, 10), False),
                                (leaks.Sample(100_000, 1000, 11), False)):
            with self.subTest(after), contextlib.redirect_stdout(io.StringIO()):
                self.assertEqual(leaks.compare("daemon", before, after), is_level)

    def test_untouched_buffers_do_not_raise_the_limit(self) -> None:
        with contextlib.redirect_stdout(io.StringIO()):
            self.assertFalse(leaks.compare("daemon", leaks.Sample(4_000_000, 1000, 10), leaks.Sample(4_030_000, 1000, 10)))


if __name__ == "__main__":
    unittest.main()
