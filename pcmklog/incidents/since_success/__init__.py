"""List what changed since a failed operation, startup or join last succeeded.

`search.py` is the entry point, and `value.py` defines its result.  `success.py` finds the last success, `errors.py`
the errors, and `needs.py` the objects on which the failure depends, with the help of
`surroundings.py`.  `candidates.py` gathers the changes, `weights.py` and `subsystems.py` classify them, `ranking.py`
links them to those objects, and `sentences.py` words the result.  The list never asserts a cause.
"""
