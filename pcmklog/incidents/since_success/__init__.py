"""List what changed since a failed operation, startup or join last succeeded.

`search.py` is the entry point, and `value.py` defines its result.  `success.py` finds the last success, `errors.py`
the errors, and `needs.py` the objects on which the failure depends.  `candidates.py` gathers the changes,
`ranking.py` links them to those objects, and `sentences.py` words the result.  The list never asserts a cause.
"""
