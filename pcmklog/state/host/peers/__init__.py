"""How a node differs from its peers, and which values of their files may be shown or copied."""
