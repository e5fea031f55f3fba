"""Parse a CIB into the model `Cib`.  Start reading at `document.parse_cib`.

The semantics are those of Pacemaker 3.0 (lib/pengine); the names of older releases are accepted too.
"""
