"""The addresses on which a node listens, and what its firewall lets pass."""
