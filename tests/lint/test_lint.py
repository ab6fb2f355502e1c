"""Self-tests of the lint: each check must fail on a planted example and pass on a clean one."""

import dataclasses
import shutil
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock

from tests.lint import changes, history, lint, new_code, scripts, tidy, tidy_batches


class FolderTest(unittest.TestCase):
    """Gives each test a temporary project with the settings of the real one."""

    def setUp(self):
        self.folder = Path(tempfile.mkdtemp()).resolve()
        self.addCleanup(shutil.rmtree, self.folder)
        self.root = self.folder / "project"
        self.root.mkdir()
        for name in (".pylintrc", "mypy.ini", ".clang-tidy"):
            shutil.copy(lint.ROOT / name, self.root)

    def write(self, path, text):
        """Writes a file of the project and returns `path`."""
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text, encoding="utf-8")
        return path


class NewFiles(FolderTest):
    """Which files count as new."""

    def setUp(self):
        super().setUp()
        self.git("init", "--quiet", "--initial-branch=main")
        self.write("old", "old text\n" * 20)
        self.commit()
        self.base = self.git("rev-parse", "HEAD").strip()

    def git(self, *words):
        """Runs git without the user's settings."""
        return history.git(self.root, "-c", "user.name=Test", "-c", "user.email=test@example.org", *words,
                           environment={"GIT_CONFIG_GLOBAL": "/dev/null"})

    def commit(self):
        """Commits all changes."""
        self.git("add", "--all")
        self.git("commit", "--quiet", "--message=change")

    def assert_new(self, *paths):
        """Exactly these files are new."""
        self.assertEqual(history.new_files(self.root, self.base), list(paths))

    def test_committed_staged_and_untracked_files_are_new(self):
        self.write("committed", "1\n")
        self.commit()
        self.git("add", self.write("staged", "2\n"))
        self.write("untracked file", "3\n")
        self.write("old", "rewritten\n")
        self.assert_new("committed", "staged", "untracked file")

    def test_a_file_that_was_moved_and_rewritten_on_a_merged_branch_is_old(self):
        self.git("switch", "--quiet", "--create", "branch")
        self.git("mv", "old", "moved")
        self.commit()
        self.write("moved", "rewritten\n")
        self.write("old", "another file under the old name\n")
        self.commit()
        self.git("switch", "--quiet", "main")
        self.write("added", "1\n")
        self.commit()
        self.git("merge", "--quiet", "--no-edit", "branch")
        self.assert_new("added", "old")

    def test_a_new_file_stays_new_when_it_is_moved(self):
        self.write("added", "1\n")
        self.commit()
        self.git("mv", "added", "moved")
        self.commit()
        self.assert_new("moved")

    def test_uncommitted_moves_are_followed_without_changing_the_index(self):
        (self.root / "old").rename(self.root / "moved")
        status = self.git("status", "--short")
        self.assert_new()
        self.assertEqual(self.git("status", "--short"), status)
        self.git("add", "--all")
        self.write("moved", "rewritten\n")
        self.assert_new()

    def test_a_shallow_clone_and_an_archive_are_reported(self):
        self.write("added", "1\n")
        self.commit()
        clone = self.folder / "clone"
        self.git("clone", "--quiet", "--depth=1", self.root.as_uri(), str(clone))
        self.assertRaisesRegex(history.MissingHistory, "unshallow", history.new_files, clone, self.base)
        shutil.rmtree(clone / ".git")
        self.assertRaisesRegex(history.MissingHistory, "not a git checkout", history.new_files, clone, self.base)


class Changes(FolderTest):
    """Which files clang-tidy checks again."""

    FILES = ["lib/a.h", "lib/b.h", "lib/b.cc", "lib/c.cc"]

    def setUp(self):
        super().setUp()
        for path, text in zip(self.FILES, ["", '#include "lib/a.h"\n', '#include "lib/b.h"\n', ""]):
            self.write(path, text)
        self.write(changes.BASELINE, "")
        history.git(self.root, "init", "--quiet")
        self.commit()
        changes.record(self.root)
        self.commit()

    def commit(self):
        """Commits the working tree."""
        history.git(self.root, "add", "--all")
        history.git(self.root, "-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "--quiet", "-m", "test")

    def test_a_changed_header_selects_its_includers_in_a_fresh_clone(self):
        self.assertEqual(changes.to_check(self.root, self.FILES), [])
        self.write("lib/a.h", "// changed\n")
        self.commit()
        self.write("lib/unrelated.txt", "")
        self.commit()
        history.git(self.folder, "clone", "--quiet", str(self.root), "clone")
        self.assertEqual(changes.to_check(self.folder / "clone", self.FILES), ["lib/a.h", "lib/b.h", "lib/b.cc"])
        self.assertEqual(changes.to_check(self.folder / "clone", self.FILES, includers=False), ["lib/a.h"])

    def test_uncommitted_files_are_selected_and_prevent_a_new_baseline(self):
        self.assertTrue(changes.is_committed(self.root))
        self.write("lib/c.cc", "// changed\n")
        self.write("lib/d.cc", "")
        self.assertEqual(changes.to_check(self.root, [*self.FILES, "lib/d.cc"]), ["lib/c.cc", "lib/d.cc"])
        self.assertFalse(changes.is_committed(self.root))

    def test_many_changed_files_bring_a_reminder_until_the_next_baseline(self):
        paths = [self.write(f"lib/new{number}.cc", "") for number in range(changes.MOST_FILES_WITHOUT_REMINDER + 1)]
        self.commit()
        self.assertIsNone(changes.reminder(self.root, [*self.FILES, *paths[1:], self.write("tool.py", "")]))
        self.assertIn(f"{len(paths)} changed files", changes.reminder(self.root, [*self.FILES, *paths]))
        changes.record(self.root)
        self.assertIsNone(changes.reminder(self.root, [*self.FILES, *paths]))

    def test_other_settings_select_everything(self):
        self.write(".clang-tidy", "Checks: '*'\n")
        self.assertEqual(changes.to_check(self.root, self.FILES), self.FILES)

    def test_an_unknown_baseline_selects_everything(self):
        self.write(changes.BASELINE, "0" * 40)
        self.assertEqual(changes.to_check(self.root, self.FILES), self.FILES)


class Scripts(FolderTest):
    """pylint, mypy, shellcheck and eslint."""

    def test_pylint_reports_a_warning_in_a_script_without_a_suffix(self):
        clean = '#!/usr/bin/env python3\n"""A tool."""\n'
        self.assertEqual(scripts.check_pylint(self.root, [self.write("tool", clean)]), [])
        self.assertIn("unused-import", scripts.check_pylint(self.root, [self.write("tool", clean + "import os\n")])[0])

    def test_older_files_are_checked_for_errors_but_not_for_warnings(self):
        self.assertEqual(scripts.check_python_errors(self.root, [self.write("old.py", "import os\n")]), [])
        self.assertIn("undefined-variable", scripts.check_python_errors(self.root, [self.write("old.py", "print(name)\n")])[0])

    def test_errors_are_found_without_the_git_history(self):
        with (mock.patch.object(new_code, "ROOT", self.root), mock.patch.object(lint, "ROOT", self.root),
              mock.patch("sys.argv", ["new_code"]), mock.patch.dict("os.environ", CI="")):
            self.assertEqual(new_code.main(), 0)
            self.write("old.py", "print(name)\n")
            self.assertEqual(new_code.main(), 1)

    def test_mypy_requires_annotations_except_in_tests(self):
        untyped = "#!/usr/bin/python3\ndef same(value):\n    return value\n"
        tests = [self.write(path, untyped) for path in ("tests/system/cluster/helper.py", "tests/lint/test_tool.py")]
        self.assertEqual(scripts.check_mypy(self.root, tests), [])
        for path in ("agents/tool", "tests/harness/node.py"):
            self.assertIn("no-untyped-def", scripts.check_mypy(self.root, [self.write(path, untyped)])[0])

    def test_shellcheck_reports_an_unquoted_variable(self):
        self.assertEqual(scripts.check_shellcheck(self.root, [self.write("agent", '#!/bin/sh\nls "$1"\n')]), [])
        self.assertIn("SC2086", scripts.check_shellcheck(self.root, [self.write("agent", "#!/bin/sh\nls $1\n")])[0])

    def test_eslint_reads_modern_syntax_and_reports_an_unknown_name(self):
        clean = 'export const title = document.body?.title ?? "";\n'
        paths = [self.write("clean.js", clean), self.write("faulty.js", clean.replace("document", "documnet"))]
        report = scripts.check_eslint(self.root, paths)[0]
        self.assertRegex(report, r"faulty\.js\s+1:.*no-undef")
        self.assertNotIn("clean.js", report)


class ClangTidy(FolderTest):
    """What clang-tidy reports, and when a cached result is used."""

    CLEAN = "inline int one(int /*unused*/) { return 1; }\n"
    FAULTY = "inline int one(int unused) { return 1; }\n"

    def setUp(self):
        super().setUp()
        self.write("lib/a.h", self.CLEAN)
        self.write("lib/a.cc", '#include "lib/a.h"\n')

    def checker(self, *new, flags=()):
        """A checker for which the files `new` are new."""
        database = {self.root / "lib/a.cc": ["c++", f"-I{self.root}", *flags]}
        return tidy.Checker(self.root, database, frozenset(self.root / path for path in new), self.folder / "cache", "1")

    def check(self, *new, flags=()):
        """Checks the first of the files `new`."""
        return self.checker(*new, flags=flags).check(self.root / new[0])

    def test_a_finding_in_a_source_is_reported_every_time(self):
        self.write("lib/a.cc", self.FAULTY)
        for _ in range(2):
            self.assertIn("misc-unused-parameters", self.check("lib/a.cc").findings[0])

    def test_a_finding_in_a_header_is_reported_only_if_the_header_is_new(self):
        self.write("lib/a.h", self.FAULTY)
        self.assertEqual(self.check("lib/a.cc").findings, [])
        self.assertIn("lib/a.h:1:", self.check("lib/a.cc", "lib/a.h").findings[0])
        self.assertIn("lib/a.h:1:", self.check("lib/a.h").findings[0])

    def test_a_header_is_checked_by_itself_only_if_no_checked_source_includes_it(self):
        self.assertEqual(new_code.without_included_headers(self.root, ["lib/a.cc", "lib/a.h", "b.h"]), ["lib/a.cc", "b.h"])
        self.assertEqual(new_code.without_included_headers(self.root, ["lib/a.h"]), ["lib/a.h"])

    def test_a_header_is_checked_with_the_flags_of_a_source(self):
        self.write("lib/b.h", '#pragma once\n#include <cstddef>\n#include "lib/a.h"\n')
        self.assertEqual(self.check("lib/b.h").findings, [])

    def test_an_analyzer_finding_in_an_old_header_is_not_reported(self):
        self.write("lib/a.h", "inline int divide(int by) { return 1 / by; }\n")
        self.write("lib/a.cc", '#include "lib/a.h"\nint call() { return divide(0); }\n')
        self.assertEqual(self.check("lib/a.cc").findings, [])
        self.assertIn("DivideZero", self.check("lib/a.cc", "lib/a.h").findings[0])

    def test_a_compiler_error_is_reported_even_in_an_old_header(self):
        for text in ("unknown type;\n", '#include "missing.h"\n'):
            self.write("lib/a.h", text)
            self.assertTrue(self.check("lib/a.cc").findings)

    def test_a_batch_reports_what_single_checks_report(self):
        (self.root / tidy.BUILD_FOLDER).mkdir(parents=True)
        # The first two do not compile together.
        texts = [self.CLEAN, self.FAULTY, "int two() { return 2; }\n", "int divide() { int zero = 0; return 1 / zero; }\n"]
        paths = [self.write(f"lib/b{number}.cc", "#include <cstddef>\n" + text) for number, text in enumerate(texts)]
        checker, files = self.checker(*paths), [self.root / path for path in paths]
        with ThreadPoolExecutor() as pool:
            results = tidy_batches.check_in_batches(checker, files, pool)
            self.assertEqual([bool(result.findings) for result in results], [False, True, False, True])
            self.assertEqual(results, tidy.check_each(checker, files, pool))

    def test_a_clean_result_is_shared_between_checkouts(self):
        self.assertEqual(self.check("lib/a.cc"), tidy.Result([], cached=False))
        self.root = self.root.rename(self.folder / "elsewhere")
        self.assertEqual(self.check("lib/a.cc"), tidy.Result([], cached=True))

    def test_each_input_invalidates_the_cache(self):
        self.check("lib/a.cc")
        for path in ("lib/a.cc", "lib/a.h", ".clang-tidy"):
            self.write(path, (self.root / path).read_text(encoding="utf-8") + "\n")
            self.assertEqual(self.check("lib/a.cc"), tidy.Result([], cached=False), path)
        self.assertFalse(self.check("lib/a.cc", flags=["-DOTHER"]).cached)
        self.assertFalse(dataclasses.replace(self.checker("lib/a.cc"), version="2").check(self.root / "lib/a.cc").cached)
        self.assertTrue(self.check("lib/a.cc").cached)


class StructureRules(unittest.TestCase):
    """The rules for the parts of the controller's core and for policy/."""

    def messages(self, check, path, line):
        """The messages of one check for a file with this line."""
        found = []
        check(path, line, lambda _, message: found.append(message))
        return found

    def test_a_part_may_include_only_the_parts_below_it(self):
        upward = self.messages(lint.check_includes, "crmd/core/replication/a.cc", '#include "crmd/core/transition/b.h"')
        downward = self.messages(lint.check_includes, "crmd/core/transition/a.cc", '#include "crmd/core/replication/b.h"')
        self.assertTrue(upward)
        self.assertEqual(downward, [])

    def test_folders_may_not_include_each_other_through_sub_folders(self):
        problems = []
        texts = {"crmd/admin/cli/a.cc": '#include "crmd/survey/core/b.h"\n#include "crmd/admin/c.h"'}
        lint.check_loops(texts, problems)
        self.assertEqual(problems, [])
        lint.check_loops({**texts, "crmd/survey/node/d.h": '#include "crmd/admin/machines/e.h"'}, problems)
        self.assertIn("admin, survey", problems[0])

    def test_dashboard_and_commands_may_not_use_each_other(self):
        self.assertTrue(self.messages(lint.check_includes, "crmd/admin/cli/dashboard/a.cc", '#include "crmd/dashboard/b.h"'))
        self.assertTrue(self.messages(lint.check_includes, "crmd/dashboard/a.cc", '#include "crmd/admin/cli/explain/b.h"'))

    def test_no_command_includes_another(self):
        self.assertTrue(self.messages(lint.check_includes, "crmd/admin/cli/backup/a.cc", '#include "crmd/admin/cli/cluster/b.h"'))
        self.assertTrue(self.messages(lint.check_includes, "crmd/admin/services/a.cc", '#include "crmd/admin/cli/cluster/b.h"'))
        self.assertFalse(self.messages(lint.check_includes, "crmd/admin/cli/backup/a.cc", '#include "crmd/admin/cli/backup/b.h"'))

    def test_new_command_needs_no_row_but_must_use_the_facts(self):
        example = (lint.ROOT / "tests/unit/crmd/admin/cli/example/node_list/node_list.cc").read_text(encoding="utf-8")
        self.assertEqual(self.messages(lint.check_includes, "crmd/admin/cli/node_list/node_list.cc", example), [])
        for header in lint.RESTRICTED:
            self.assertTrue(self.messages(lint.check_includes, "crmd/admin/cli/node_list/a.cc", f'#include "{header}"'), header)

    def test_only_the_top_level_may_name_the_whole_state(self):
        self.assertTrue(self.messages(lint.check_whole_state, "crmd/core/membership/a.h", "struct ControllerState;"))
        self.assertEqual(self.messages(lint.check_whole_state, "crmd/core/a.h", "struct ControllerState;"), [])

    def test_only_the_table_of_traits_compares_names_of_agents(self):
        for line in ('resource.agent.type == "drbd"', 'base::to_lower(agent.type) != "filesystem"', 'type.starts_with("IPaddr")',
                     'child.attribute("type") == "ip"', 'agent == ocf::AgentName{"ocf", "systole", "url"}',
                     'base::equal_ignoring_case(mount.agent.type,\n"Filesystem")', '*each.agent == "ocf:systole:lvs"'):
            self.assertTrue(self.messages(lint.check_agent_names, "policy/a.cc", line), line)
        for line in ('.agent = {"ocf", "systole", "ip"}', 'signature.type == "drbd"', 'parameter.name == "ip"'):
            self.assertEqual(self.messages(lint.check_agent_names, "policy/a.cc", line), [], line)

    def test_policy_may_not_contain_a_program(self):
        self.assertTrue(self.messages(lint.check_no_main, "policy/a.cc", "int main() {"))
        self.assertEqual(self.messages(lint.check_no_main, "crmd/tools/a.cc", "int main() {"), [])


class ClockRule(unittest.TestCase):
    """A core may not read the clock."""

    def messages(self, line):
        """The messages of the lint for this line in a core."""
        found = []
        lint.check_banned("lib/model/example.cc", line, lambda _, message: found.append(message))
        return found

    def test_calls_of_the_c_functions_are_reported(self):
        for line in ("auto t = time(nullptr);", "return time(NULL);", "f(1, time(0));", "  time(&now);", "t = std::time(out);",
                     "t = ::time(out);", "t = ::std::time(out);", "  clock_gettime(id, &now);", "r = ::gettimeofday(&now, 0);"):
            self.assertTrue(self.messages(line), line)

    def test_members_and_variables_named_time_are_accepted(self):
        for line in ("t = event.time();", "t = event->time(0);", "Time time() const;", "Time Event::time(int zone) {",
                     "f(time());", "Box<T>::time() {", "const hh_mm_ss time(local - day);", "Seconds time(0);",
                     "t = start_time(nullptr);"):
            self.assertEqual(self.messages(line), [], line)
