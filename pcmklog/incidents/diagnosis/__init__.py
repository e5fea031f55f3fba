"""Say why an incident happened and how to mend it, from the lines around it.  Start reading at `diagnose.py`."""
