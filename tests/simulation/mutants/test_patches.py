"""Notices a stale mutant without building any."""

import unittest

from tests.simulation.mutants import plant
from tests.simulation.mutants.run import ALL_MUTANTS, ROOT


class Patches(unittest.TestCase):
    """The patches against the present sources."""

    def test_each_mutant_is_planted(self) -> None:
        """A change of a mutated line must update its mutant."""
        texts = plant.mutated_files(ROOT, ALL_MUTANTS)
        missing = [mutant.name for mutant in ALL_MUTANTS if f'MUTANT_IS("{mutant.name}")' not in texts[mutant.path]]
        self.assertEqual(missing, [])
