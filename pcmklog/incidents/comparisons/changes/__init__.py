"""Gather and rank the changes before a failure.  `../changed.py` makes the list from them.

`criteria.py` derives the links and the scope of a failure from its errors and from the objects on which
it depends (`needs.py`).  `candidates.py` and `background.py` gather the changes,
whose type is in `value.py`.  `weights.py` and `subsystems.py` classify the changes, and `ranking.py` links them to
the objects.  A high rank does not assert a cause.
"""
