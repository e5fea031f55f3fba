"""Classify the files of a bundle and read them into the store.  Start reading at `read.read_bundle`."""
