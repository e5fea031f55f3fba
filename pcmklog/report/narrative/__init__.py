"""Put the analysis into words.  Sentences are made here, after everything has been decided.

The modules of this directory word each incident as sentences with typed spans (`prose.py`).  Start with `build.py`.
`clauses/` has the plain phrases from which those sentences are built.  `plain.py` gives the sentences without markup.

`report/data/` stores the sentences in the JSON report, and `report/parts/` prints them from there.
"""
