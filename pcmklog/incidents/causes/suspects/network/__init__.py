"""Moves about the network: what cut a link, a connection or the way to a ping target."""
