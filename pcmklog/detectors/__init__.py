"""The path under which users' rules import `status`; the code is in `rules/engine/`."""
