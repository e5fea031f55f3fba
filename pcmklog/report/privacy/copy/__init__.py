"""The redacted copy of a bundle: what goes into it, and its archive."""
