"""Write the files that users ask for, without losing an earlier file or widening access to the logs.

`writer.py` is the entry point for all commands.  `stamps.py` records what pcmklog wrote, and `readers.py` decides who
may read it.
"""
