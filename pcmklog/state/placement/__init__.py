"""Read a CIB as Pacemaker's scheduler does, and name what keeps a resource from running.

    Cib -> status (operations) -> reasons -> propagation -> explain

No scores are added up and no node is chosen: a node is struck out for a resource only by a reason that rules it out.
The semantics are those of Pacemaker 3.0 (lib/pengine, lib/pacemaker); the names of older releases are accepted too.
"""
