"""Fill the key `postmortem` of the JSON report.  `build.py` is the place to start, and `types.py` has the shape."""
