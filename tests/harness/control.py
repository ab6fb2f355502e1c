"""Looks after a running lab: on NODE, off NODE, exec NODE COMMAND..., list, destroy."""

import argparse
import os
import sys

import lab as labs


def main(kind):
    """`kind` is the class of the labs that are looked after."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--lab", default="demo", help="name of the lab (default: demo)")
    parser.add_argument("verb", choices=["on", "off", "exec", "list", "destroy"])
    parser.add_argument("words", nargs=argparse.REMAINDER)
    args = parser.parse_args()
    try:
        obey(kind.load(args.lab), args.verb, args.words)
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
