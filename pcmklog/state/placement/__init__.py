"""Read a CIB as Pacemaker's scheduler does, and name what keeps a resource from running.

    Cib -> status (operations) -> reasons -> propagation -> explain

A node is struck out for a resource only by a reason that rules it out.  Only the forecasts add up scores:
disturbances.py for a node that returns, and assignment.py with edit_effects.py for an edit of the CIB.
The semantics are those of Pacemaker 3.0 (lib/pengine, lib/pacemaker); the names of older releases are accepted too.
"""
