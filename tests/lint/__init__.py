"""Static checks: lint.py for the whole tree, and new_code.py for files added since release 1 and errors in older Python files."""
