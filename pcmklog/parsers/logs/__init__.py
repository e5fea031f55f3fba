"""The header formats of log lines, one module each: the cluster's own here, the others in `system/`.

A module defines

    NAME     how reports call it
    HEADER   a compiled expression over bytes that matches the header and ends where the message begins, with the
             groups `ts`, `host`, `prog`, `pid`, `sev`, `func` as far as the format has them
    STAMP    the kind of timestamp in `ts`: a key of `timestamps.stamps.FACES`
    PROG     the program when the header does not name it (optional)
    ORDER    where several formats fit a line, the lower number is tried first

The level, function and Corosync's `[SUBSYS]` in front of a message are the same behind every header: see `lead.py`.
"""
