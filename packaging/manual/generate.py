#!/usr/bin/env python3
"""Makes the man pages and completions of built programs from what they say about themselves."""

import argparse
import os
import pathlib
import re
import subprocess
import sys
import time

import command_completion
import completion
import help_text
import man_page
import topics

# In a cross build, the command that runs the compiled programs.
emulator = []


def is_compiled(program):
    with open(program, "rb") as file:
        return file.read(4) == b"\x7fELF"


def run(*command):
    if emulator and is_compiled(command[0]):
        # An emulated program cannot start another one, as `systole dashboard` does.
        if command[1] == "dashboard":
            command = (command[0].with_name("systole-dashboard"), *command[2:])
        command = (*emulator, *command)
    done = subprocess.run([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.DEVNULL, timeout=60, env=dict(os.environ, LC_ALL="C"))
    return done.returncode, done.stdout.decode()


def output_of(*command):
    """What a program prints; ends this one with an error when that is nothing."""
    code, text = run(*command)
    if code != 0 or not text.strip():
        sys.exit(f"{' '.join(map(str, command))}: exit {code}, {len(text)} bytes of output")
    return text


def help_of(program, *words):
    code, text = run(program, *words, "--help-all")
    if code != 0:  # Programs of the older form have one help only.
        text = output_of(program, *words, "--help")
    page = help_text.parse(" ".join((program.name, *words)), text)
    if listed := re.search(rf"^Actions:\n((?:  .*\n)+)\n'{page.name} ACTION --help'", text, re.M):
        page.actions = {name: help_of(program, *words, name) for name in re.findall(r"^  (\S+)", listed.group(1), re.M)}
    return page


def commands_of(program):
    """The commands of a program that has several, such as `systole explain`."""
    text = output_of(program, "--help")
    if f"'{program.name} COMMAND --help'" not in text:
        return []
    return re.findall(r"^  ([a-z][\w-]*) {2,}\S", text, re.M)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--version", required=True)
    parser.add_argument("--output", type=pathlib.Path, required=True)
    parser.add_argument("--daemon-directory", required=True, help="where the daemons will be installed")
    parser.add_argument("--settings-directory", required=True, help="where the environment files will be installed")
    parser.add_argument("--daemons", type=pathlib.Path, required=True, help="the folder with the daemons")
    parser.add_argument("--fence-agents", type=pathlib.Path, required=True, help="the folder with the fence agents")
    parser.add_argument("--resource-agents", type=pathlib.Path, required=True, help="the folder with the resource agents")
    parser.add_argument("--native-agents", type=pathlib.Path, nargs="*", default=[], help="the compiled resource agents")
    parser.add_argument("--tools", type=pathlib.Path, nargs="+", required=True)
    parser.add_argument("--emulator", nargs="*", default=[], help="the command that runs programs of another architecture")
    arguments = parser.parse_args()
    emulator.extend(arguments.emulator)
    now = int(os.environ.get("SOURCE_DATE_EPOCH", time.time()))
    release = (time.strftime("%Y-%m-%d", time.gmtime(now)), arguments.version)

    man, completions = arguments.output / "man", arguments.output / "bash-completion" / "completions"
    zsh_completions = arguments.output / "zsh"
    for folder in (man / "man7", man / "man8", completions, zsh_completions):
        folder.mkdir(parents=True, exist_ok=True)
    for tool in arguments.tools:
        commands = commands_of(tool)
        first, pages = help_of(tool), {command: help_of(tool, command) for command in commands}
        if commands:
            add_commands(first, tool.name, pages)
            bash, zsh = command_completion.write(pages)
            (zsh_completions / f"_{tool.name}").write_text(zsh)
        else:
            bash = completion.write(first)
        (completions / tool.name).write_text(bash)
        for page in (first, *pages.values()):
            name, text = man_page.tool(page, release, pages.get("apply"))
            (man / "man8" / name).write_text(text)
    for name in topics.FENCE_AGENTS:
        file_name, text = man_page.fence_agent(name, output_of(arguments.fence_agents / name, "-o", "metadata"), release)
        (man / "man8" / file_name).write_text(text)
    for name in topics.RESOURCE_AGENTS:
        metadata = output_of(arguments.resource_agents / name.split(":")[1], "meta-data")
        file_name, text = man_page.resource_agent(name, metadata, release)
        (man / "man7" / file_name).write_text(text)
    for agent in arguments.native_agents:
        file_name, text = man_page.resource_agent(f"systole:{agent.name}", output_of(agent, "meta-data"), release)
        (man / "man7" / file_name).write_text(text)
    for name, (_, has_metadata, _) in topics.DAEMONS.items():
        metadata = output_of(arguments.daemons / name, "metadata") if has_metadata else None
        file_name, text = man_page.daemon(name, metadata, release)
        (man / "man7" / file_name).write_text(text)
    for page in man.glob("*/*"):
        page.write_text(page.read_text().replace("@DAEMON_DIRECTORY@", man_page.escape(arguments.daemon_directory))
                        .replace("@SETTINGS_DIRECTORY@", man_page.escape(arguments.settings_directory)))


def add_commands(page, name, pages):
    """Names the pages of the commands on the page of the program."""
    page.description.append(["Each command has a page of its own:"])
    page.description.append([f"  {name}-{command}(8)  {each.summary}" for command, each in pages.items()])
    page.sections.append(help_text.Section("", paragraphs=[[
        man_page.EXIT_STATUS + "64 for an unknown command. The page of each command gives its own codes."]]))


if __name__ == "__main__":
    main()
