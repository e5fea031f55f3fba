"""Recover messages that people cut, edited or quoted, with the help of the catalogue."""
