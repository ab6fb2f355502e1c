"""Removes from the tools' XML what was added after API 2.25, so that the rest can be compared with Pacemaker 2.1.5's."""

import re

ADDED = {
    "stack": "pacemakerd-state",
    "last_update": "origin",
    "cluster_options": "fencing-enabled|fencing-timeout-ms",
    "resource": "removed|maintenance",
    "group": "maintenance",
    "clone": "maintenance",
    "bundle": "maintenance",
    "resource_history": "removed",
}
TAG = re.compile(f"<({'|'.join(ADDED)}) [^>]*>")


def as_api_2_25(text: str) -> str:
    """The text without the newer attributes, and with the older version number."""
    text = TAG.sub(lambda tag: re.sub(f' (?:{ADDED[tag[1]]})="[^"]*"', "", tag[0]), text)
    return text.replace('api-version="2.38"', 'api-version="2.25"')
