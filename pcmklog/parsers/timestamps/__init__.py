"""Parse timestamps: those of log headers (`stamps`), and any that people and programs write (`times`).

`columns` reads those of a whole block of log lines at once; `finder` locates the one in a line of any other program.
"""
