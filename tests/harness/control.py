"""Looks after a running lab: on NODE, off NODE, exec NODE COMMAND..., list, destroy."""

import argparse
import os
import sys

from tests.harness import lab as labs
from tests.harness.uml import machines


def load(name):
    """The running lab of that name, whether its nodes are namespaces or machines with their own kernels."""
    options = labs.saved_options(name)
    return machines.Machines(**options) if "kernel" in options else labs.Lab(**options)


def main():
    parser = argparse.ArgumentParser(prog="labctl", description=__doc__)
    parser.add_argument("--lab", default="demo", help="name of the lab (default: demo)")
    parser.add_argument("verb", choices=["on", "off", "exec", "list", "destroy"])
    parser.add_argument("words", nargs=argparse.REMAINDER)
    args = parser.parse_args()
    try:
        obey(load(args.lab), args.verb, args.words)
    except labs.LabError as error:
        sys.exit(f"labctl: {error}")


def obey(lab, verb, words):
    if verb == "list":
        for node in lab.nodes:
            print(node.name, "off" if node.unshare_pid is None else "on")
    elif verb == "destroy":
        lab.destroy()
    elif not words:
        raise labs.LabError(f"'{verb}' needs a node")
    else:
        node = lab.node(words[0])
        if verb == "on":
            node.start()
        elif verb == "off":
            node.kill()
        else:
            command = node.command(*(words[1:] or ["bash"]))
            os.execvp(command[0], command)


if __name__ == "__main__":
    main()
