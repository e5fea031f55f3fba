"""Show every line of a short log excerpt with its meaning.

`paste.py` is the place to start.  It reads the lines with `reading.py`, explains each with `meanings.py`, and judges
them with `key_line.py` and `outcome.py`.  `excerpt.py` prints the result.
"""
