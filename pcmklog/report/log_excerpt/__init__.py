"""Explain a short log excerpt line by line.  `paste.py` is the place to start, and `excerpt.py` prints the result."""
