"""Helpers that every stage uses and that know nothing about clusters, such as the loader of the TOML tables."""
