"""Gather and rank the changes since a failed operation, startup or join last succeeded.

`search.py` makes the short list of a report, and `value.py` defines its result.  `../changed.py` makes the long list
of `pcmklog evidence` with the same ranking.  `criteria.py` derives the links and the scope of a failure from its errors
(`errors.py`) and from the objects on which it depends (`needs.py`, `surroundings.py`, `differences.py`).
`candidates.py` gathers the changes, and `background.py` those that only the long list has.  `weights.py` and
`subsystems.py` classify the changes, `ranking.py` links them to the objects, and `sentences.py` words the result.
Neither list asserts a cause.
"""
