"""Scores pcmklog on labelled bundles: `python -m tools.score answers|codes|campaigns|rounds|trial DIR...`.

Each has a module or package, which describes its labels and figures. Their scoring is a pure function of
the labels and of what pcmklog wrote; only `runner.py` runs it.
"""
