"""Decide which suspects are causes.  `judge.py` has the tests, and `harms.py` describes a failure for them."""
