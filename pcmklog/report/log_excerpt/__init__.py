"""Account for every line of a short log excerpt.

`paste.py` is the place to start.  It reads the lines with `reading.py`, judges them with `ties.py`, `marks.py` and
`outcome.py`, and `excerpt.py` prints the result.
"""
